package dev.incumbent.election.internal;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.election.internal.lineage.LeadershipFrame;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.spi.ForwardingLeadership;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One call's view of a leadership, which shows whether that call has read a set stop signal. Work
 * that returns after that was interrupted, and work that never looked has finished. Incumbent's own
 * code must therefore not read the signal through it.
 *
 * <p>Threads: thread-safe.
 */
public final class WatchedLeadership extends ForwardingLeadership {
  private final StopSignal signal = new WatchedSignal();
  private volatile boolean wasRead;
  private volatile boolean hasStage;
  private volatile boolean wasRejected;

  public WatchedLeadership(Leadership granted) {
    super(granted);
  }

  /** Returns the leadership through which Incumbent's own code reads the signal. */
  public static Leadership unwatched(Leadership leadership) {
    return leadership instanceof WatchedLeadership view ? unwatched(view.granted) : leadership;
  }

  /** The body of a lock, which throws only {@code E}. */
  public interface Inner<T extends @Nullable Object, E extends Exception> {
    T run(Leadership lock) throws E;
  }

  /**
   * Runs a lock's body. If the thread's work is watched, the body gets a view of the lock, which
   * copies that work's signal: a stop that the body has seen counts for the work around it.
   */
  public static <T extends @Nullable Object, E extends Exception> T runInner(
      Leadership lock, Inner<T, E> body) throws E {
    Leadership inner = watched().findAny().isPresent() ? new WatchedLeadership(lock) : lock;
    try {
      return body.run(inner);
    } finally {
      if (inner instanceof WatchedLeadership view && view.hasSeenStop()) {
        watched().forEach(view.hasReadStop() ? it -> it.signal.cause() : it -> it.noteRejection());
      }
    }
  }

  private static Stream<WatchedLeadership> watched() {
    return LeadershipFrame.all()
        .map(LeadershipFrame::leadership)
        .filter(WatchedLeadership.class::isInstance)
        .map(WatchedLeadership.class::cast);
  }

  /** Whether the work has learned that it must stop, from the signal or from a rejected call. */
  public boolean hasSeenStop() {
    return wasRejected || hasReadStop();
  }

  /**
   * Whether the work has found the signal set, or has a stage that the signal has completed. A
   * rejection does not count, because it ends the work at a point that the work did not choose.
   */
  public boolean hasReadStop() {
    return wasRead || (hasStage && granted.stopSignal().isSet());
  }

  @Override
  public StopSignal stopSignal() {
    return signal;
  }

  @Override
  public <T> T call(Callable<T> work) throws Exception {
    try {
      return granted.call(() -> CurrentLeadership.call(this, work));
    } catch (LeadershipLostException e) {
      noteRejection();
      throw e;
    }
  }

  private void noteRejection() {
    if (unwatched(this).stopSignal().isSet()) {
      wasRejected = true;
    }
  }

  private final class WatchedSignal implements StopSignal {
    @Override
    public Optional<Cause> cause() {
      Optional<Cause> cause = granted.stopSignal().cause();
      note(cause.isPresent());
      return cause;
    }

    @Override
    public void await() throws InterruptedException {
      granted.stopSignal().await();
      note(true);
    }

    @Override
    public boolean await(Duration atMost) throws InterruptedException {
      boolean isSet = granted.stopSignal().await(atMost);
      note(isSet);
      return isSet;
    }

    @Override
    public CompletionStage<Cause> asStage() {
      hasStage = true;
      return granted.stopSignal().asStage();
    }

    private void note(boolean isSet) {
      if (isSet) {
        wasRead = true;
      }
    }
  }
}

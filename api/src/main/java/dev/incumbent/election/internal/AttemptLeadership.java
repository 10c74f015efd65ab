package dev.incumbent.election.internal;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.election.StopSignal.Cause;
import dev.incumbent.election.internal.lineage.StartedTasks;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.internal.TimeLeft;
import dev.incumbent.spi.ForwardingLeadership;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The leadership of one attempt of a queued job. The attempts of a replica share their slot's token
 * and grant, but each has its own validity, stop signal and tasks. So a task of an attempt that has
 * timed out cannot commit beside its retry, and one attempt's success detaches no other's tasks
 * (S-3). {@link ForwardingLeadership#unwrap} stops here.
 *
 * <p>Threads: thread-safe.
 */
public final class AttemptLeadership extends ForwardingLeadership implements FencedLeadership {
  private final StartedTasks tasks;
  private final StopSignal signal = new AttemptSignal();
  private final CompletableFuture<Cause> stop = new CompletableFuture<>();
  private final CountDownLatch stoppedOrEnded = new CountDownLatch(1);
  private final AtomicInteger calls = new AtomicInteger();
  private volatile boolean hasEnded;

  /** The slot's owner must pass the slot's signal to {@link #signalStop}. */
  public AttemptLeadership(Leadership slot) {
    super(slot);
    tasks =
        new StartedTasks(
            Optional::empty,
            () ->
                slot instanceof FencedLeadership held
                    ? held.tasks().rejected()
                    : "The attempt that started this task has ended.");
  }

  /**
   * What tells one piece of work from another, behind any views: its attempt, or else its grant.
   */
  public static Object identityOf(Leadership work) {
    return unwrap(work) instanceof AttemptLeadership attempt ? attempt : work.grant();
  }

  /** Ends the validity permanently. As for a lock, that completes no stage until it is read. */
  public void end() {
    hasEnded = true;
    stoppedOrEnded.countDown();
  }

  /** Whether a {@link #call} is in progress. */
  public boolean hasCalls() {
    return calls.get() > 0;
  }

  @Override
  public Duration remaining() {
    return hasEnded ? Duration.ZERO : granted.remaining();
  }

  @Override
  public void requireValid() {
    granted.requireValid();
    if (hasEnded) {
      throw lost("has ended");
    }
  }

  @Override
  public <T> T call(Callable<T> work) throws Exception {
    calls.incrementAndGet();
    try {
      if (signal.isSet()) {
        throw lost(hasEnded ? "has ended" : "was asked to stop");
      }
      return CurrentLeadership.call(this, work);
    } finally {
      calls.decrementAndGet();
    }
  }

  private IncumbentException lost(String what) {
    return Failure.of(FailureCode.LEADERSHIP_LOST, this + " " + what).toException();
  }

  /** The slot and its other attempts continue. */
  @Override
  public void giveUp(String why) {
    end();
    signalStop(Cause.LOST);
  }

  @Override
  public void endsAs(EndReason reason, String why) {}

  @Override
  public void annotateEnd(String note) {}

  @Override
  public StopSignal stopSignal() {
    return signal;
  }

  @Override
  public void signalStop(Cause cause) {
    stop.complete(cause);
    stoppedOrEnded.countDown();
  }

  @Override
  public StartedTasks tasks() {
    return tasks;
  }

  @Override
  public boolean isInTransaction() {
    return granted instanceof FencedLeadership slot && slot.isInTransaction();
  }

  @Override
  public long drainWaitNanos(long waitedNanos) {
    return new TimeLeft(granted).applyAsLong(waitedNanos);
  }

  @Override
  public void onStop(Consumer<Cause> listener) {
    throw new UnsupportedOperationException("An attempt has no candidacy.");
  }

  @Override
  public void afterLastCall(Runnable action) {
    throw new UnsupportedOperationException("An attempt has no candidacy.");
  }

  @Override
  public String toString() {
    return "an attempt under " + granted;
  }

  private final class AttemptSignal implements StopSignal {
    @Override
    public Optional<Cause> cause() {
      (hasEnded ? Optional.of(Cause.LOST) : granted.stopSignal().cause())
          .ifPresent(AttemptLeadership.this::signalStop);
      return stop.isDone() ? Optional.of(stop.join()) : Optional.empty();
    }

    @Override
    public void await() throws InterruptedException {
      stoppedOrEnded.await();
      var _ = cause();
    }

    @Override
    public boolean await(Duration atMost) throws InterruptedException {
      var _ = stoppedOrEnded.await(TimeUnit.NANOSECONDS.convert(atMost), TimeUnit.NANOSECONDS);
      return isSet();
    }

    @Override
    public CompletionStage<Cause> asStage() {
      return stop.minimalCompletionStage();
    }
  }
}

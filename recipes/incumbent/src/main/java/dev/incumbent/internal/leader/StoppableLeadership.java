package dev.incumbent.internal.leader;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.spi.ForwardingLeadership;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A leadership whose stop signal can be set while its lease is still renewed. Closing the candidacy
 * would set the signal too, but would leave running methods only the rest of the lease.
 *
 * <p>Threads: thread-safe.
 */
public final class StoppableLeadership extends ForwardingLeadership {
  private final Signal signal = new Signal();
  private final CompletableFuture<StopSignal.Cause> stage = new CompletableFuture<>();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile Optional<StopSignal.Cause> ownCause = Optional.empty();
  private volatile OptionalLong stoppedNanos = OptionalLong.empty();
  private volatile Optional<Failure> rejectedCall = Optional.empty();

  StoppableLeadership(Leadership granted) {
    super(granted);
    var _ = granted.stopSignal().asStage().thenAccept(this::publish);
  }

  /** Sets the stop signal and rejects new calls. */
  void stop(String why) {
    granted.endsAs(EndReason.CLOSED, why);
    setSignal(StopSignal.Cause.CLOSING);
  }

  /** The same after a failure of the work, which does not finish the candidacy. */
  public void fail() {
    setSignal(StopSignal.Cause.UNHEALTHY);
  }

  private void setSignal(StopSignal.Cause own) {
    StopSignal.Cause cause = signal.cause().orElse(own);
    ownCause = Optional.of(cause);
    publish(cause);
  }

  private void publish(StopSignal.Cause cause) {
    stoppedNanos = OptionalLong.of(stoppedNanos.orElse(System.nanoTime()));
    stopped.countDown();
    stage.complete(cause);
  }

  /** When the stop signal was set. */
  OptionalLong stoppedNanos() {
    return stoppedNanos;
  }

  @Override
  public <T> T call(Callable<T> work) throws Exception {
    AtomicBoolean hasBegun = new AtomicBoolean();
    try {
      return callUnlessStopped(() -> {
        hasBegun.set(true);
        return work.call();
      });
    } catch (LeadershipLostException e) {
      if (!hasBegun.get()) {
        rejectedCall = Optional.of(e.failure());
      }
      throw e;
    }
  }

  /**
   * Throws if {@link #call} has rejected work on any thread, as it does with the writes of most
   * fences after the stop signal.
   */
  public void requireNoRejectedCall() {
    if (rejectedCall.isPresent()) {
      throw new LeadershipLostException(rejectedCall.get());
    }
  }

  private <T> T callUnlessStopped(Callable<T> work) throws Exception {
    return granted.call(() -> {
      if (ownCause.isPresent()) {
        String message =
            "%s has received its stop signal. To store a last checkpoint while its lease is"
                + " valid, pass WriterIdentity.of(leadership) to the fence instead";
        throw new LeadershipLostException(
            new Failure(FailureCode.LEADERSHIP_LOST, message.formatted(this), "" + token(), ""));
      }
      return CurrentLeadership.call(this, work);
    });
  }

  @Override
  public StopSignal stopSignal() {
    return signal;
  }

  private final class Signal implements StopSignal {
    @Override
    public Optional<Cause> cause() {
      return ownCause.or(granted.stopSignal()::cause);
    }

    @Override
    public void await() throws InterruptedException {
      while (!await(Duration.ofDays(1))) {
        // Keeps waiting.
      }
    }

    /** Wakes at the lease's deadline by itself (S-7). */
    @Override
    public boolean await(Duration atMost) throws InterruptedException {
      long end = System.nanoTime() + atMost.toNanos();
      while (cause().isEmpty()) {
        long leftNanos = end - System.nanoTime();
        if (leftNanos <= 0) {
          return false;
        }
        var _ = stopped.await(Math.min(leftNanos, remaining().toNanos()), TimeUnit.NANOSECONDS);
      }
      return true;
    }

    @Override
    public CompletionStage<Cause> asStage() {
      return stage.minimalCompletionStage();
    }
  }
}

package dev.incumbent;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.spi.ForwardingLeadership;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The leadership as one run with a time limit sees it: its stop signal is also set at the limit.
 * The lease is renewed until the run returns, so that no other replica runs beside it.
 *
 * <p>Threads: created by the thread that calls {@link #run}; the rest is safe for any thread.
 */
final class TimeLimitedRun extends ForwardingLeadership {
  private final Thread thread = Thread.currentThread();
  private final CompletableFuture<StopSignal.Cause> stage = new CompletableFuture<>();

  /** Opens at the stop signal or the return, after which the leadership's own signal suffices. */
  private final CountDownLatch settled = new CountDownLatch(1);

  private final Signal signal = new Signal();
  private volatile boolean returned;
  private volatile boolean expired;

  TimeLimitedRun(Leadership granted) {
    super(granted);
  }

  void run(LeaderTask work) throws Exception {
    try {
      CurrentLeadership.call(
          this,
          () -> {
            work.lead(this);
            return Optional.empty();
          });
    } finally {
      synchronized (this) {
        returned = true;
        if (expired) {
          // Clears the interrupt, which was meant for the work only.
          Thread.interrupted();
        }
      }
      settled.countDown();
    }
  }

  /** Unless the run has returned: calls {@code first}, sets the signal, interrupts the thread. */
  void expire(Runnable first) {
    synchronized (this) {
      if (returned) {
        return;
      }
      first.run();
      expired = true;
      thread.interrupt();
    }
    stop(StopSignal.Cause.CLOSING);
  }

  boolean isExpired() {
    return expired;
  }

  /** Sets the stop signal. */
  void stop(StopSignal.Cause cause) {
    settled.countDown();
    stage.complete(cause);
  }

  @Override
  public StopSignal stopSignal() {
    return signal;
  }

  @Override
  public <T> T call(Callable<T> work) throws Exception {
    return granted.call(() -> CurrentLeadership.call(this, work));
  }

  /** The note holds the job's record, which is final once the limit has passed. */
  @Override
  public void annotateEnd(String note) {}

  private final class Signal implements StopSignal {
    @Override
    public Optional<Cause> cause() {
      Optional<Cause> cause = expired ? Optional.of(Cause.CLOSING) : granted.stopSignal().cause();
      if (returned) {
        // The leadership does not notify the runs that it has completed.
        cause.ifPresent(stage::complete);
      }
      return cause;
    }

    @Override
    public void await() throws InterruptedException {
      while (!await(Duration.ofDays(1))) {
        // Keeps waiting.
      }
    }

    @Override
    public boolean await(Duration atMost) throws InterruptedException {
      long nanos = TimeUnit.NANOSECONDS.convert(atMost);
      long endNanos = System.nanoTime() + nanos;
      if (settled.await(nanos, TimeUnit.NANOSECONDS) && !expired) {
        var _ = granted.stopSignal().await(Duration.ofNanos(endNanos - System.nanoTime()));
      }
      return cause().isPresent();
    }

    @Override
    public CompletionStage<Cause> asStage() {
      return stage.minimalCompletionStage();
    }
  }
}

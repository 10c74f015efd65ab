package dev.incumbent.kit.coordinator;

import dev.incumbent.error.UnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.opentest4j.TestAbortedException;

/** Bounded waits for the checks, measured on the clock of the backend under test. */
abstract class KitWaits {
  private static final long POLL_INTERVAL_NANOS = 10_000_000;

  /** How long a check watches for an event that must not happen. */
  private static final Duration WATCH_WINDOW = Duration.ofMillis(300);

  /** The event log that the contenders, fences and fencing actions of this check share. */
  final List<String> journal = new CopyOnWriteArrayList<>();

  abstract CoordinatorUnderTest underTest();

  /** Returns the time, in nanoseconds, of the clock that measures leases and waits. */
  final long now() {
    return underTest().nanos();
  }

  final Duration since(long nanos) {
    return Duration.ofNanos(now() - nanos);
  }

  final void until(String what, BooleanSupplier condition) {
    if (!becomesTrue(underTest().patience(), condition)) {
      throw new AssertionError(
          "condition not met within " + underTest().patience() + ": " + what + "; " + journal);
    }
  }

  /** Gives a forbidden event time to happen. The caller asserts afterwards that it did not. */
  final void watchFor(BooleanSupplier violation) {
    watchFor(WATCH_WINDOW, violation);
  }

  final void watchFor(Duration window, BooleanSupplier violation) {
    var _ = becomesTrue(window, violation);
  }

  /** Returns whether the condition becomes true before the time is up or the clock stalls. */
  final boolean becomesTrue(Duration within, BooleanSupplier condition) {
    return new Patience(within, this::now).sees(condition);
  }

  /** Waits for the stage's result, and rethrows its failure as an unchecked exception. */
  final <T> T await(String what, CompletionStage<T> stage) {
    return new Patience(underTest().patience(), this::now).answer(what, stage);
  }

  /** Makes a call that must return promptly, on a thread that is abandoned if it does not. */
  final <T> T call(String what, Callable<? extends T> api) {
    return await(what, Patience.begin(api));
  }

  /**
   * Sends a request and waits for its result. Retries while the coordinator is unavailable, as
   * during a failover on a busy machine. That is safe, because this failure means that nothing was
   * applied.
   */
  final <T> T request(String what, Callable<? extends CompletionStage<T>> api) {
    long end = now() + underTest().patience().toNanos();
    while (true) {
      try {
        return requestOnce(what, api);
      } catch (UnavailableException e) {
        if (end - now() < 0) {
          throw e;
        }
        LockSupport.parkNanos(POLL_INTERVAL_NANOS);
      }
    }
  }

  /** Sends a request and waits for its result, without retrying. */
  final <T> T requestOnce(String what, Callable<? extends CompletionStage<T>> api) {
    return await(what, call("the call of " + what, api));
  }

  /** Runs the step on a separate thread, which is not joined after the check. */
  static CompletableFuture<Boolean> runAsync(CoordinatorUnderTest.Step step) {
    return Patience.begin(() -> {
      step.run();
      return true;
    });
  }

  /** Returns the capability, or skips the check with a reason if the backend lacks it. */
  static <T> T required(Optional<T> capability, String without) {
    return capability.orElseThrow(
        () -> new TestAbortedException("skipped for a coordinator " + without));
  }
}

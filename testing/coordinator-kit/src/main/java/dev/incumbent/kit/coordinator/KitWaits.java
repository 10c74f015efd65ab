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

/** How the checks wait: for conditions, within bounds, on the clock of what is tested. */
abstract class KitWaits {
  private static final long LOOK_EVERY_NANOS = 10_000_000;

  /** How long something that must not happen gets to happen. */
  private static final Duration CHANCE = Duration.ofMillis(300);

  /** What every contender of this check writes into. */
  final List<String> journal = new CopyOnWriteArrayList<>();

  abstract CoordinatorUnderTest under();

  /** The clock on which leases and waits count. */
  final long now() {
    return under().nanos();
  }

  final Duration since(long nanos) {
    return Duration.ofNanos(now() - nanos);
  }

  final void until(String what, BooleanSupplier condition) {
    if (!comesTrue(under().patience(), condition)) {
      throw new AssertionError(
          "condition not met within " + under().patience() + ": " + what + "; " + journal);
    }
  }

  /** Gives something that must not happen the time to; what came of it is looked at later. */
  final void giveTheChance(BooleanSupplier fault) {
    giveTheChance(CHANCE, fault);
  }

  final void giveTheChance(Duration chance, BooleanSupplier fault) {
    boolean unused = comesTrue(chance, fault);
  }

  /** Whether it comes true in that time, or before the clock stands still. */
  final boolean comesTrue(Duration within, BooleanSupplier condition) {
    return new Patience(within, this::now).sees(condition);
  }

  /** Waits for it; rethrows what it failed with, unchecked. */
  final <T> T answer(String what, CompletionStage<T> stage) {
    return new Patience(under().patience(), this::now).answer(what, stage);
  }

  /** Calls what must return soon, on a thread that nothing waits for if it does not. */
  final <T> T call(String what, Callable<? extends T> api) {
    return answer(what, Patience.begin(api));
  }

  /**
   * Calls, and waits for the answer; calls again while the coordinator is away, as on a machine
   * that is too busy for its failover: the answer says that nothing took effect.
   */
  final <T> T ask(String what, Callable<? extends CompletionStage<T>> api) {
    long end = now() + under().patience().toNanos();
    while (true) {
      try {
        return askOnce(what, api);
      } catch (UnavailableException e) {
        if (end - now() < 0) {
          throw e;
        }
        LockSupport.parkNanos(LOOK_EVERY_NANOS);
      }
    }
  }

  /** Calls, and waits for the answer, whatever it is. */
  final <T> T askOnce(String what, Callable<? extends CompletionStage<T>> api) {
    return answer(what, call("the call of " + what, api));
  }

  /** Runs on a thread of its own, which is not waited for at the end. */
  static CompletableFuture<Boolean> begin(CoordinatorUnderTest.Step step) {
    return Patience.begin(
        () -> {
          step.run();
          return true;
        });
  }

  /** Skips the check, by name, for a backend to which that cannot be done. */
  static <T> T required(Optional<T> ability, String without) {
    return ability.orElseThrow(
        () -> new TestAbortedException("skipped for a coordinator " + without));
  }
}

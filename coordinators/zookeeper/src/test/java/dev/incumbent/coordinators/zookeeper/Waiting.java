package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.error.IncumbentException;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Waits for what takes its time. */
final class Waiting {
  private static final int LOOKS = 1_200;

  private Waiting() {}

  /** A call that fails meanwhile is tried again. */
  static void awaitThat(String what, BooleanSupplier holds) {
    awaitSome(what, () -> holds.getAsBoolean() ? Optional.of(what) : Optional.empty());
  }

  /** What the call finds; one that fails meanwhile is tried again. */
  static <T> T awaitSome(String what, Supplier<Optional<T>> call) {
    @Nullable IncumbentException last = null;
    for (int i = 0; i < LOOKS; i++) {
      try {
        Optional<T> found = call.get();
        if (found.isPresent()) {
          return found.get();
        }
      } catch (IncumbentException e) {
        last = e;
      }
      LockSupport.parkNanos(50_000_000);
    }
    throw new AssertionError("in 60 s never: " + what, last);
  }
}

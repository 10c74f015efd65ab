package dev.incumbent.kit.coordinator;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import java.util.function.Supplier;

/** One client's connection to the backend, which can be cut. */
final class MemoryConnection {
  private volatile boolean cut;

  /** Cuts the connection, and returns the action that restores it. */
  Step cut() {
    cut = true;
    return () -> cut = false;
  }

  boolean isCut() {
    return cut;
  }

  void run(Runnable call) {
    call(() -> {
      call.run();
      return true;
    });
  }

  <T> T call(Supplier<T> call) {
    if (cut) {
      throw Failure.of(FailureCode.UNAVAILABLE, "the connection is cut").toException();
    }
    return call.get();
  }
}

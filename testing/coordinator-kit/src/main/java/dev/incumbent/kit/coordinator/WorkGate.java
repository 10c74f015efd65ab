package dev.incumbent.kit.coordinator;

import java.util.concurrent.CountDownLatch;

/** Blocks work until the check opens it; always opened at the end of the check. */
final class WorkGate {
  private final CountDownLatch open = new CountDownLatch(1);
  private final CountDownLatch reached = new CountDownLatch(1);

  void pass() throws InterruptedException {
    reached.countDown();
    open.await();
  }

  /** Blocks until the gate opens, ignoring interrupts. */
  void passUninterruptibly() {
    boolean passed = false;
    while (!passed) {
      try {
        pass();
        passed = true;
      } catch (InterruptedException _) {
        // Interrupts violate C-4, which another check covers.
      }
    }
  }

  boolean isReached() {
    return reached.getCount() == 0;
  }

  void open() {
    open.countDown();
  }
}

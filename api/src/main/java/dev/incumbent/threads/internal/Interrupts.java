package dev.incumbent.threads.internal;

/** Keeps an earlier interrupt from shortening a shutdown. */
public final class Interrupts {
  private Interrupts() {}

  /**
   * Runs {@code closing} with the thread's interrupt flag cleared, and then restores the flag. An
   * interrupt is a common reason to close, so only one that arrives later may end the wait.
   */
  public static void deferDuring(Runnable closing) {
    boolean wasInterrupted = Thread.interrupted();
    try {
      closing.run();
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}

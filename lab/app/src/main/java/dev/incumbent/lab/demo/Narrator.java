package dev.incumbent.lab.demo;

import java.io.PrintStream;
import java.util.Locale;

/**
 * Prints each event with the seconds since the demo started. After a few seconds without an event,
 * it prints what it is waiting for.
 *
 * <p>Thread-safe. The reminders come from a dedicated thread.
 */
final class Narrator implements AutoCloseable {
  /** Keeps every gap in the output below five seconds. */
  private static final long REMINDER_NANOS = 4_000_000_000L;

  private final PrintStream out;
  private final long startNanos = System.nanoTime();
  private long lastPrintNanos = startNanos;
  private long awaitedNanos = startNanos;
  private String awaited = "";
  private boolean stopped;

  Narrator(PrintStream out) {
    this.out = out;
    Thread reminder = new Thread(this::remind, "demo-narrator");
    reminder.setDaemon(true);
    reminder.start();
  }

  synchronized void print(String line) {
    lastPrintNanos = System.nanoTime();
    out.println(
        String.format(Locale.ROOT, "%6.1f s  %s", (lastPrintNanos - startNanos) / 1e9, line));
    out.flush();
  }

  /** Sets what the reminders name. */
  synchronized void waitingFor(String what) {
    awaited = what;
    awaitedNanos = System.nanoTime();
  }

  private synchronized void remind() {
    try {
      while (!stopped) {
        long remainingNanos = lastPrintNanos + REMINDER_NANOS - System.nanoTime();
        if (remainingNanos > 0) {
          wait(remainingNanos / 1_000_000 + 1);
        } else {
          long seconds = (System.nanoTime() - awaitedNanos) / 1_000_000_000;
          print("… waiting for " + awaited + (seconds > 0 ? " (" + seconds + " s)" : ""));
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  synchronized void stopReminders() {
    stopped = true;
    notifyAll();
  }

  @Override
  public void close() {
    stopReminders();
  }
}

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
  /** Nobody is left without a line for five seconds. */
  private static final long SILENCE_NANOS = 4_000_000_000L;

  private final PrintStream out;
  private final long startNanos = System.nanoTime();
  private long saidNanos = startNanos;
  private long awaitedNanos = startNanos;
  private String awaited = "";
  private boolean ended;

  Narrator(PrintStream out) {
    this.out = out;
    Thread reminder = new Thread(this::remind, "demo-narrator");
    reminder.setDaemon(true);
    reminder.start();
  }

  synchronized void say(String line) {
    saidNanos = System.nanoTime();
    out.println(String.format(Locale.ROOT, "%6.1f s  %s", (saidNanos - startNanos) / 1e9, line));
    out.flush();
  }

  /** From now on this is waited for: said if it takes long. */
  synchronized void awaits(String what) {
    awaited = what;
    awaitedNanos = System.nanoTime();
  }

  private synchronized void remind() {
    try {
      while (!ended) {
        long left = saidNanos + SILENCE_NANOS - System.nanoTime();
        if (left > 0) {
          wait(left / 1_000_000 + 1);
        } else {
          long seconds = (System.nanoTime() - awaitedNanos) / 1_000_000_000;
          say("… waiting for " + awaited + (seconds > 0 ? " (" + seconds + " s)" : ""));
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Says nothing more by itself. */
  synchronized void end() {
    ended = true;
    notifyAll();
  }

  @Override
  public void close() {
    end();
  }
}

package dev.incumbent.gameday.scenario;

import java.time.Duration;

/**
 * Measures the longest time without an acknowledged write.
 *
 * <p>Thread-safe.
 */
public final class Unavailability {
  private long lastNanos;
  private long worstNanos;
  private boolean measuring;

  /** Records an acknowledged write. The first one starts the measurement. */
  synchronized void acknowledged() {
    long now = System.nanoTime();
    if (measuring) {
      worstNanos = Math.max(worstNanos, now - lastNanos);
    }
    measuring = true;
    lastNanos = now;
  }

  /** Stops the measurement when writing stops. */
  synchronized void finish() {
    worstNanos = worst().toNanos();
    measuring = false;
  }

  /** Returns the longest gap so far; zero if nothing was written. */
  public synchronized Duration worst() {
    long current = measuring ? System.nanoTime() - lastNanos : 0;
    return Duration.ofNanos(Math.max(worstNanos, current));
  }
}

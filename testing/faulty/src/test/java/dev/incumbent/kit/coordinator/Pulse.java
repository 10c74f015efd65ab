package dev.incumbent.kit.coordinator;

import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;

/**
 * Beats as fast as threads get to run, and at most 500 times a second: two of them wake each other
 * a few times for each beat, and wait for a processor as all others do.
 */
final class Pulse {
  private static final int WAKES = 4;
  private static final SynchronousQueue<Long> THERE = new SynchronousQueue<>();
  private static final SynchronousQueue<Long> BACK = new SynchronousQueue<>();
  private static volatile long beats;

  static {
    Daemons.named("pulse").newThread(Pulse::ask).start();
    Daemons.named("pulse").newThread(Pulse::answer).start();
  }

  private Pulse() {}

  static long beats() {
    return beats;
  }

  private static void ask() {
    try {
      for (long beat = 1; true; beat++) {
        TimeUnit.MILLISECONDS.sleep(2);
        for (int i = 0; i < WAKES; i++) {
          THERE.put(beat);
          beats = BACK.take();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void answer() {
    try {
      while (true) {
        BACK.put(THERE.take());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

package dev.incumbent.kit.coordinator;

import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;

/**
 * A counter that advances only as fast as threads are scheduled, and at most 500 times a second.
 * For each beat, two threads wake each other several times, so they wait for a CPU like any other.
 */
final class SchedulingHeartbeat {
  private static final int WAKES = 4;
  private static final SynchronousQueue<Long> PING = new SynchronousQueue<>();
  private static final SynchronousQueue<Long> PONG = new SynchronousQueue<>();
  private static volatile long beats;

  static {
    Daemons.named("pulse").newThread(SchedulingHeartbeat::ping).start();
    Daemons.named("pulse").newThread(SchedulingHeartbeat::pong).start();
  }

  private SchedulingHeartbeat() {}

  static long beats() {
    return beats;
  }

  private static void ping() {
    try {
      for (long beat = 1; true; beat++) {
        TimeUnit.MILLISECONDS.sleep(2);
        for (int i = 0; i < WAKES; i++) {
          PING.put(beat);
          beats = PONG.take();
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static void pong() {
    try {
      while (true) {
        PONG.put(PING.take());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}

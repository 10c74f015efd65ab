package dev.incumbent.cli.doctor;

import dev.incumbent.threads.internal.Daemon;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Measures on a thread of its own how long this process stalls, and how its wall clock jumps. */
final class HostSampler {
  private static final long TICK_NANOS = 5_000_000;
  private static final long MIN_NANOS = 1_000_000_000;

  private final long startNanos = System.nanoTime();
  private final long startMillis = System.currentTimeMillis();
  private final Thread thread = Daemon.thread("incumbent-doctor", this::sample);
  private volatile boolean stopping;
  private volatile long longestNanos;

  /** What was measured in {@code watched}. */
  record Measured(Duration watched, Duration longestPause, Duration clockJump) {}

  private HostSampler() {}

  static HostSampler start() {
    HostSampler sampler = new HostSampler();
    sampler.thread.start();
    return sampler;
  }

  private void sample() {
    long last = System.nanoTime();
    while (!stopping || last - startNanos < MIN_NANOS) {
      LockSupport.parkNanos(TICK_NANOS);
      long now = System.nanoTime();
      longestNanos = Math.max(longestNanos, now - last - TICK_NANOS);
      last = now;
    }
  }

  /** Stops once it has sampled for at least a second. */
  Measured stop() throws InterruptedException {
    stopping = true;
    thread.join();
    Duration watched = Duration.ofNanos(System.nanoTime() - startNanos);
    Duration wall = Duration.ofMillis(System.currentTimeMillis() - startMillis);
    return new Measured(watched, Duration.ofNanos(longestNanos), wall.minus(watched));
  }
}

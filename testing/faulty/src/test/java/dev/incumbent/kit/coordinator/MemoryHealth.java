package dev.incumbent.kit.coordinator;

import dev.incumbent.election.HealthConfig;
import java.util.Optional;

/**
 * Tracks whether a candidate is healthy.
 *
 * <p>Threads: {@link #poll} runs on the scheduler's thread, and each check on a separate thread.
 */
final class MemoryHealth {
  private final HealthConfig config;
  private final VirtualScheduler scheduler;
  private volatile Optional<Boolean> result = Optional.empty();
  private volatile boolean running;
  private volatile boolean healthy;
  private boolean started;
  private boolean late;
  private long startNanos;
  private int passed;
  private int failed;
  private boolean wasUnhealthy;
  private long failedNanos;

  MemoryHealth(HealthConfig config, VirtualScheduler scheduler) {
    this.config = config;
    this.scheduler = scheduler;
  }

  boolean isHealthy() {
    return healthy;
  }

  boolean isChecking() {
    return running;
  }

  /** Counts a finished or timed-out check, and starts the next when it is due. */
  void poll() {
    long spent = scheduler.nanos() - startNanos;
    if (running && result.isPresent()) {
      running = false;
      if (!late) {
        count(result.get());
      }
    }
    if (running && !late && spent >= config.timeout().toNanos()) {
      late = true;
      count(false);
    }
    if (!started || spent >= config.period().toNanos()) {
      started = true;
      startNanos = scheduler.nanos();
      late = false;
      if (!running) {
        begin();
      }
    }
  }

  private void begin() {
    running = true;
    result = Optional.empty();
    Daemons.POOL.execute(this::check);
  }

  private void check() {
    try {
      config.check().check();
      result = Optional.of(true);
    } catch (Throwable _) {
      result = Optional.of(false);
    }
  }

  private void count(boolean success) {
    passed = success ? passed + 1 : 0;
    failed = success ? 0 : failed + 1;
    if (!success) {
      failedNanos = scheduler.nanos();
    }
    boolean held = wasUnhealthy && scheduler.nanos() - failedNanos < config.hold().toNanos();
    if (!healthy && passed >= config.healthyAfter() && !held) {
      healthy = true;
    } else if (healthy && failed >= config.unhealthyAfter()) {
      healthy = false;
      wasUnhealthy = true;
    }
  }
}

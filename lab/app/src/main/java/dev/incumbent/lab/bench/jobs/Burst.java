package dev.incumbent.lab.bench.jobs;

import java.time.Duration;

/**
 * One case of {@code bench jobs-burst}.
 *
 * @param latency added to each round trip to the database
 * @param spread whether one job is due per second, instead of all together
 */
public record Burst(int count, Duration latency, boolean spread) {
  @Override
  public String toString() {
    return "%d jobs %s, %d ms of added latency"
        .formatted(count, spread ? "due one per second" : "due together", latency.toMillis());
  }
}

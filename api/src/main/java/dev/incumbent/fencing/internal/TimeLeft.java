package dev.incumbent.fencing.internal;

import dev.incumbent.election.Leadership;
import java.time.Duration;
import java.util.function.Supplier;

/** Keeps a writer's leadership reachable without changing the writer's published components. */
public record TimeLeft(Leadership leadership) implements Supplier<Duration> {
  @Override
  public Duration get() {
    return leadership.remaining();
  }
}

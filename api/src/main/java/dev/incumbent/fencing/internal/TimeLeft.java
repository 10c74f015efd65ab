package dev.incumbent.fencing.internal;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.FencedLeadership;
import dev.incumbent.spi.ForwardingLeadership;
import java.time.Duration;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/** Keeps a writer's leadership reachable without changing the writer's published components. */
public record TimeLeft(Leadership leadership) implements Supplier<Duration>, LongUnaryOperator {
  @Override
  public Duration get() {
    return leadership.remaining();
  }

  /**
   * Offers {@link FencedLeadership#drainWaitNanos} to {@code WriteDeadline}, which knows only the
   * JDK.
   */
  @Override
  public long applyAsLong(long waitedNanos) {
    return ForwardingLeadership.unwrap(leadership) instanceof FencedLeadership held
        ? held.drainWaitNanos(waitedNanos)
        : Long.MAX_VALUE;
  }
}

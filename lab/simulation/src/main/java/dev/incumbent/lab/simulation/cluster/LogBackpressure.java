package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.LogEntry;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import org.jspecify.annotations.Nullable;

/**
 * Makes the Raft log reject entries for a while, as it does when its queue is full or memory is
 * short, while its node stays the leader of the same term. This is most likely for an entry that
 * expires a session.
 */
final class LogBackpressure {
  private static final int PERCENT_AT_AN_EXPIRY = 50;

  private final SimWorld world;
  private final SeededRandom random;
  private final boolean enabled;
  private @Nullable RaftMember rejecting;
  private long untilNanos;

  LogBackpressure(SimWorld world) {
    this.world = world;
    random = world.random("refusals");
    enabled = world.scenario.shape().logBackpressure();
  }

  /** Whether the node's log rejects this entry now. */
  boolean rejects(RaftMember member, LogEntry entry) {
    if (!enabled || world.faultFree) {
      return false;
    }
    if (member == rejecting && world.scheduler.now() < untilNanos) {
      return true;
    }
    boolean hasExpiry = entry.commands().stream().anyMatch(Command.ExpireSession.class::isInstance);
    if (hasExpiry ? random.chance(PERCENT_AT_AN_EXPIRY) : random.nextLong(500) == 0) {
      world.tally.count(Exercised.LOG_REFUSES);
      rejecting = member;
      untilNanos = world.scheduler.now() + random.between(1, 400) * Scheduler.MILLI;
      return true;
    }
    return false;
  }
}

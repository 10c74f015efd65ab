package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.LogEntry;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimEnvironment;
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

  private final SimEnvironment environment;
  private final SeededRandom random;
  private final boolean enabled;
  private @Nullable RaftMember rejecting;
  private long untilNanos;

  LogBackpressure(SimEnvironment environment) {
    this.environment = environment;
    random = environment.random("refusals");
    enabled = environment.scenario.shape().logBackpressure();
  }

  /** Whether the node's log rejects this entry now. */
  boolean rejects(RaftMember member, LogEntry entry) {
    if (!enabled || environment.faultFree) {
      return false;
    }
    if (member == rejecting && environment.scheduler.now() < untilNanos) {
      return true;
    }
    boolean hasExpiry = entry.commands().stream().anyMatch(Command.ExpireSession.class::isInstance);
    if (hasExpiry ? random.chance(PERCENT_AT_AN_EXPIRY) : random.nextLong(500) == 0) {
      environment.tally.count(Exercised.LOG_REFUSES);
      rejecting = member;
      untilNanos = environment.scheduler.now() + random.between(1, 400) * Scheduler.MILLI;
      return true;
    }
    return false;
  }
}

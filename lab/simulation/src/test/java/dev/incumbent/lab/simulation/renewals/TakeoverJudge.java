package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.lab.simulation.renewals.port.Mode;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import java.util.List;

/**
 * Crashes a leader while nothing else is wrong, and times the takeover of each of its elections
 * (L-1).
 */
final class TakeoverJudge {
  /** Covers the calls of a takeover, and the drift of clocks during one. */
  private static final int SLACK_PERCENT = 3;

  /** The probes, their grace period, and the calls. */
  private static final long DETECTION_MILLIS = 400;

  private final IdleWorld world;

  TakeoverJudge(IdleWorld world) {
    this.world = world;
  }

  void crashAndTime(ClientProcess holder) {
    long lastMillis = 0;
    for (Plan.Election election : world.plan.elections()) {
      if (world.leases.leader(election.name()).orElse(null) == holder
          && !world.rollbacks.isRecent(election.name())) {
        lastMillis = Math.max(lastMillis, expectTakeover(holder, election));
      }
    }
    holder.crash(true);
    world.runFor(lastMillis);
  }

  /** Returns the time that it may take, or 0 if the takeover is not timed. */
  private long expectTakeover(ClientProcess holder, Plan.Election election) {
    Version record = world.store.get(election.name());
    List<ClientProcess> waiters =
        world.running().stream()
            .filter(it -> it != holder && record.waiters().contains(it.name))
            .toList();
    // A waiter that discovers a rollback only now first waits one TTL (S-2).
    if (waiters.isEmpty() || waiters.stream().anyMatch(it -> it.knowsLostVersion(record))) {
      return 0;
    }
    long ttlNanos = holder.ttlNanos;
    // L-1 always allows two turns, but a first waiter needs none.
    boolean isNext = waiters.stream().anyMatch(it -> it.name.equals(record.waiters().getFirst()));
    long turnsNanos =
        isNext ? 0 : waiters.stream().mapToLong(it -> it.ttlNanos).max().orElseThrow() / 2;
    // A waiter that misses the write that wakes a record still takes it for quiescent.
    boolean wasQuiescent = world.store.at(record.name, record.sentNanos).hint().isPresent();
    boolean missedLastWrite =
        (record.hint().isPresent() || wasQuiescent)
            && waiters.stream()
                .anyMatch(it -> it.subscription.lostUnnoticed(record.name, record.sentNanos));
    long leaseNanos = ttlNanos + ttlNanos / 4 + (missedLastWrite ? ttlNanos / 2 : 0);
    boolean isFast = election.mode() == Mode.FAST_FAILOVER && holder.mustAdvertiseLock();
    long millis =
        (turnsNanos + (isFast ? 0 : leaseNanos)) / Scheduler.MILLI
            + (isFast ? DETECTION_MILLIS : ttlNanos / Scheduler.MILLI * SLACK_PERCENT / 100);
    world.journal.reach(
        isFast ? Reached.QUIESCENT_FAST_FAILOVER_TIMED : Reached.QUIESCENT_TAKEOVER_TIMED,
        record.hint().isPresent());
    world.scheduler.after(
        millis * Scheduler.MILLI,
        () -> {
          if (world.leases.leader(election.name()).isEmpty()) {
            world.journal.violate("L-1", "no takeover in " + millis + " ms of " + record);
          }
        });
    return millis;
  }
}

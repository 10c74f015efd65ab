package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.lab.simulation.renewals.VersionedStore.Rollback;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What S-2 no longer promises after a rollback: a lease that the store has lost can overlap with
 * that of a process which never saw it. That ends one TTL later, because the holder's next renewal
 * must notice the rollback. A holder that does not poll has until its notification arrives. Only
 * the last release can miss the loss of a quiescent record until its periodic rewrite.
 */
final class Rollbacks {
  /** How long heartbeats alone may renew a record, on the slowest clock. */
  static final long QUIESCENCE_NANOS = 485_000_000_000L;

  private record Loss(
      String election,
      ClientProcess holder,
      long atNanos,
      boolean keepsChain,
      List<ClientProcess> witnesses) {
    long untilNanos() {
      if (keepsChain && holder.isReleased) {
        return atNanos + holder.ttlNanos + QUIESCENCE_NANOS;
      }
      return (keepsChain ? holder.mustNoticeNanos(election, atNanos) : atNanos) + holder.ttlNanos;
    }
  }

  private final Environment environment;
  private final TreeMap<String, ClientProcess> processes;
  private final List<Loss> losses = new ArrayList<>();
  private final TreeMap<String, Long> lastNanos = new TreeMap<>();

  Rollbacks(Environment environment, TreeMap<String, ClientProcess> processes) {
    this.environment = environment;
    this.processes = processes;
  }

  void onRollback(List<Version> restored, Rollback kind) {
    List<String> names = restored.stream().map(it -> it.name).toList();
    names.forEach(it -> lastNanos.put(it, environment.scheduler.now()));
    for (Version record : environment.store.after("")) {
      Optional<String> slot = record.slot().filter(names::contains);
      if (names.contains(record.name)) {
        boolean isQuiescent = record.hint().isPresent();
        environment.journal.reach(Reached.QUIESCENT_RECORD_ROLLED_BACK, isQuiescent);
        ClientProcess holder = processes.get(record.holder());
        environment.journal.reach(
            Reached.WATCHED_RECORD_LOST,
            isQuiescent
                && kind == Rollback.ONE_RECORD
                && holder != null
                && !holder.polls
                && !holder.isReleased);
        if (isQuiescent && holder != null && holder.polls) {
          boolean isDeleted = kind == Rollback.ONE_RECORD && restored.getFirst().row.isEmpty();
          environment.journal.reach(Reached.POLLED_RECORD_DELETED, isDeleted);
          environment.journal.reach(Reached.POLLED_RECORD_RESTORED, kind == Rollback.RESTORE);
          environment.journal.reach(Reached.POLLED_RECORD_FAILED_OVER, kind == Rollback.FAILOVER);
        }
        lose(record, record, kind == Rollback.FAILOVER, isQuiescent && kind == Rollback.ONE_RECORD);
      } else if (slot.isPresent()) {
        lose(record, environment.store.get(slot.get()), kind == Rollback.FAILOVER, false);
      }
    }
  }

  /** A client repaired a rolled-back record, and so removed a lease that was granted meanwhile. */
  void onRepair(Version replaced) {
    lose(replaced, replaced, false, false);
  }

  /**
   * @param renewal the lost version that had last renewed the record
   * @param keepsChain whether the record was quiescent, and its heartbeats still succeed
   */
  private void lose(Version record, Version renewal, boolean isFailover, boolean keepsChain) {
    ClientProcess holder = processes.get(record.holder());
    if (holder == null) {
      return;
    }
    List<ClientProcess> witnesses =
        processes.values().stream()
            .filter(it ->
                (it.lastSaw(renewal) && it.lastSaw(record))
                    || (isFailover && it.hasSeen(record.name) && it.ttlNanos >= holder.ttlNanos))
            .toList();
    losses.add(new Loss(record.name, holder, environment.scheduler.now(), keepsChain, witnesses));
  }

  /** Whether {@code other} may ignore the lease that {@code holder} has now. */
  boolean excuses(String election, ClientProcess holder, ClientProcess other) {
    return losses.stream()
        .anyMatch(it ->
            isCurrent(it, election) && it.holder() == holder && !it.witnesses().contains(other));
  }

  /** Whether a holder of that election may not have noticed a rollback yet. */
  boolean isRecent(String election) {
    return losses.stream().anyMatch(it -> isCurrent(it, election));
  }

  private boolean isCurrent(Loss loss, String election) {
    return loss.election().equals(election) && environment.scheduler.now() <= loss.untilNanos();
  }

  /** Whether a renewal of that election was lost since then, with its record or its heartbeat. */
  boolean lostRenewalSince(String election, long nanos) {
    return happenedSince(election, nanos)
        || losses.stream().anyMatch(it -> it.election().equals(election) && it.atNanos() >= nanos);
  }

  boolean happenedSince(String record, long nanos) {
    return lastNanos.containsKey(record) && lastNanos.get(record) >= nanos;
  }
}

package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.election.EndReason;
import dev.incumbent.lab.simulation.renewals.Plan.Notifications;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import java.util.Optional;
import java.util.TreeMap;

/** Checks who may write hints, heartbeats and quiescent records, from the store's side alone. */
final class WriteJudge implements VersionedStore.Listener {
  private static final long FOUR_MINUTES_NANOS = 240_000_000_000L;

  private final Environment environment;
  private final Journal journal;
  private final TreeMap<String, ClientProcess> processes;
  private final Rollbacks rollbacks;

  /** The last write that would have ended a chain, but for a heartbeat. */
  private Version lastLoser = Version.absent("");

  WriteJudge(
      Environment environment, TreeMap<String, ClientProcess> processes, Rollbacks rollbacks) {
    this.environment = environment;
    this.processes = processes;
    this.rollbacks = rollbacks;
    journal = environment.journal;
  }

  @Override
  public void onArrival(Version current, Version next) {
    if (next.isEnded() && current.heartbeat().isPresent()) {
      var mine = next.heartbeat().orElseThrow();
      var found = current.heartbeat().orElseThrow();
      if (mine.epoch() == found.epoch() && !current.writer.equals(next.writer)) {
        journal.reach(Reached.TWO_ENDED_ONE_CHAIN, found.ended());
        if (found.count() > mine.count()) {
          journal.reached.add(Reached.HEARTBEAT_WON_THE_RACE);
          journal.reach(
              Reached.HEARTBEAT_WON_AGAINST_TWO,
              lastLoser.heartbeat().equals(next.heartbeat())
                  && !lastLoser.writer.equals(next.writer));
          lastLoser = next;
        }
      }
    }
  }

  @Override
  public void onWrite(Version before, Version after, boolean quiet) {
    ClientProcess writer = processes.get(after.writer);
    if (writer == null) {
      throw new IllegalStateException("unknown writer of " + after);
    }
    if (after.heartbeat().isPresent()) {
      checkHeartbeat(writer, before, after);
    } else if (after.holder().equals(after.writer) && after.hint().isPresent()) {
      checkHint(writer, after);
      journal.reach(
          Reached.PERIODIC_REWRITE, after.sentNanos - before.sentNanos > FOUR_MINUTES_NANOS);
    }
    if (before.hint().isPresent() && !before.holder().equals(after.writer)) {
      checkWriteOfQuiescent(writer, before, after);
    }
  }

  private void checkHeartbeat(ClientProcess writer, Version before, Version after) {
    if (before.hasElection() || before.lastToken() > 0) {
      journal.violate("slots", after.writer + " overwrites " + before + " with a heartbeat");
    }
    boolean changesHands = before.heartbeat().isPresent() && !before.writer.equals(after.writer);
    if (after.isEnded()) {
      journal.reach(Reached.CHAIN_ENDED_BY_ANOTHER, changesHands);
    } else if (before.isEnded() && epoch(before) == epoch(after)) {
      journal.violate("chains", after.writer + " resumes the ended chain of " + before);
    } else if (before.heartbeat().isPresent() && epoch(before) != epoch(after)) {
      journal.reach(Reached.CHAIN_RESTARTED, !changesHands);
      journal.reach(
          Reached.SLOT_REUSED_WITH_ANOTHER_TTL,
          environment.store.after("").stream()
              .filter(before::hasEpochOf)
              .flatMap(it -> it.hint().stream())
              .anyMatch(it -> it.ttlMillis() * Scheduler.MILLI != writer.ttlNanos));
    }
  }

  private static long epoch(Version heartbeat) {
    return heartbeat.heartbeat().orElseThrow().epoch();
  }

  private void checkHint(ClientProcess writer, Version after) {
    Notifications notifications = environment.plan.notificationsOf(writer.seat);
    boolean isNotified = notifications == Notifications.ON || notifications == Notifications.LOSSY;
    if (!writer.seat.member().sharesRenewals()
        || !(isNotified || writer.polls)
        || after.name.startsWith("job/")) {
      journal.violate("hints", writer + " may not make this quiescent: " + after);
    }
  }

  /** Whether a rollback has revived the chain within a TTL before the write was sent. */
  private boolean mayHaveSeenItOver(String slot, Version record, long sentNanos) {
    long ttlNanos = record.hint().orElseThrow().ttlMillis() * Scheduler.MILLI;
    return rollbacks.happenedSince(slot, sentNanos - ttlNanos);
  }

  /** A client writes another's quiescent record only after its chain is over. */
  private void checkWriteOfQuiescent(ClientProcess writer, Version before, Version after) {
    Optional<EndReason> end = after.endOf(before.lastToken());
    ClientProcess holder = processes.get(before.holder());
    journal.reach(
        Reached.POLLED_RECORD_TAKEN_OVER_BY_THE_LAST_RELEASE,
        end.equals(Optional.of(EndReason.EXPIRED))
            && holder != null
            && holder.polls
            && writer.isReleased);
    journal.reach(
        Reached.QUIESCENT_FAILOVER_BY_A_BORROWED_LOCK,
        end.equals(Optional.of(EndReason.CRASHED)) && environment.plan.watches());
    Version heartbeat = environment.store.get(before.slot().orElseThrow());
    if (heartbeat.hasEpochOf(before)
        && !heartbeat.isEnded()
        && !mayHaveSeenItOver(heartbeat.name, before, after.sentNanos)) {
      journal.violate("chain end", writer + " overwrites " + before + " despite " + heartbeat);
    }
  }
}

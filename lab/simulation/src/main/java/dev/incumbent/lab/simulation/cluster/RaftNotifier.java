package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.core.node.HostEvent;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Delivers the events of the Raft model to the nodes, each after its own delay. */
final class RaftNotifier {
  private static final long QUORUM_LOST_NANOS = 450 * Scheduler.MILLI;
  private static final int SNAPSHOT_GAP = 30;

  private final SimEnvironment environment;
  private final RaftGroup group;
  private final SeededRandom random;

  RaftNotifier(SimEnvironment environment, RaftGroup group, SeededRandom random) {
    this.environment = environment;
    this.group = group;
    this.random = random;
  }

  /** Makes a member apply the committed entries on its disk, or a snapshot if it is far behind. */
  void catchUp(RaftMember member, boolean isLeader) {
    if (member.syncedLength - member.appliedLength > SNAPSHOT_GAP && !isLeader) {
      installSnapshot(member, member.syncedLength);
      return;
    }
    while (member.appliedLength < member.syncedLength) {
      RaftLog.Committed next = group.log().get(++member.appliedLength);
      long lagNanos =
          isLeader ? random.between(0, Scheduler.MILLI) : random.between(1, 50) * Scheduler.MILLI;
      scheduleApply(member, lagNanos);
      next.applied()
          .forEach(applied ->
              member
                  .machine()
                  .at(
                      member.appliedAtNanos,
                      () ->
                          member
                              .node()
                              .deliver(new HostEvent.EntryApplied(applied, next.state()))));
    }
  }

  private void scheduleApply(RaftMember member, long lagNanos) {
    long atNanos = environment.scheduler.now() + lagNanos + member.applyLagNanos;
    member.appliedAtNanos = Math.max(member.appliedAtNanos, atNanos);
  }

  /** Replaces the member's state by a snapshot at that position. */
  void installSnapshot(RaftMember member, long position) {
    environment.tally.count(Exercised.SNAPSHOT);
    member.appliedLength = position;
    scheduleApply(member, Scheduler.MILLI);
    HostEvent installed = new HostEvent.StateInstalled(group.log().stateAt(position));
    member.machine().at(member.appliedAtNanos, () -> member.node().deliver(installed));
  }

  /**
   * The leader's no-op is committed. The leader is ready once it has applied all earlier entries.
   */
  void onNoOpCommitted(RaftMember member, long term) {
    catchUp(member, true);
    member
        .machine()
        .at(
            member.appliedAtNanos,
            () -> {
              if (member.leaderTerm == term) {
                member.notifiedQuorum = true;
                member.node().deliver(new HostEvent.BecameReady(term));
              }
            });
  }

  void onElected(RaftMember member, long term) {
    if (member.leaderTerm > 0) {
      endTerm(member, member.leaderTerm);
    }
    member.leaderTerm = term;
  }

  /** Notifies a deposed leader after a delay, unless it has regained its quorum by then. */
  void depose(RaftMember member, long term) {
    boolean hearsSoon = group.leader() != null && group.hasQuorum(member);
    long delayMillis = hearsSoon ? random.between(1, 100) : random.between(100, 3_000);
    if (random.chance(15)) {
      delayMillis += 700;
    }
    member
        .machine()
        .after(
            delayMillis * Scheduler.MILLI,
            () -> {
              if (!isStillLeader(member, term)) {
                endTerm(member, term);
              }
            });
  }

  private boolean isStillLeader(RaftMember member, long term) {
    return group.leader() == member && group.term() == term && group.hasQuorum(member);
  }

  private void endTerm(RaftMember member, long term) {
    if (member.leaderTerm == term) {
      member.leaderTerm = 0;
      member.node().deliver(new HostEvent.LostLeadership());
      group.failUnanswered(member);
      notifyMembers();
      group.connectivityChanged();
    }
  }

  /** Notifies each running node of the leader and the quorum, as far as it can observe them. */
  void notifyMembers() {
    for (RaftMember member : group.members()) {
      if (member.machine().isRunning()) {
        notifyOfLeader(member);
        notifyOfQuorum(member);
      }
    }
  }

  private void notifyOfLeader(RaftMember member) {
    RaftMember leader = group.leader();
    if (leader == null || leader.leaderTerm != group.term() || !hears(member, leader)) {
      return;
    }
    String address = leader.node().address();
    if (member.notifiedTerm != group.term() || !member.notifiedLeader.equals(address)) {
      member.notifiedTerm = group.term();
      member.notifiedLeader = address;
      sendLeaderKnown(member, group.term(), leader.node());
    }
  }

  private boolean hears(RaftMember member, RaftMember leader) {
    return leader.machine().isRunning() && (member == leader || group.areConnected(member, leader));
  }

  private void sendLeaderKnown(RaftMember member, long term, @Nullable SimNode leader) {
    HostEvent known =
        new HostEvent.LeaderKnown(term, Optional.ofNullable(leader).map(SimNode::address));
    member
        .machine()
        .after(
            random.between(1, 20) * Scheduler.MILLI,
            () -> {
              if (member.notifiedTerm == term) {
                if (leader != member.node() && member.leaderTerm > 0 && member.leaderTerm < term) {
                  endTerm(member, member.leaderTerm);
                }
                member.node().deliver(known);
                member.node().peers().setLeader(leader);
              }
            });
  }

  /** No node can win the election, so each node that cannot hear a leader forgets it. */
  void onFailedElection() {
    RaftMember leader = group.leader();
    for (RaftMember member : group.members()) {
      boolean lost = leader == null || !hears(member, leader);
      if (lost && member.machine().isRunning() && !member.notifiedLeader.isEmpty()) {
        member.notifiedLeader = "";
        sendLeaderKnown(member, member.notifiedTerm, null);
      }
    }
  }

  private boolean seesQuorum(RaftMember member) {
    RaftMember leader = group.leader();
    return leader != null
        && leader.leaderTerm == group.term()
        && group.hasQuorum(leader)
        && hears(member, leader);
  }

  private void notifyOfQuorum(RaftMember member) {
    boolean hasQuorum = seesQuorum(member);
    if (hasQuorum != member.notifiedQuorum) {
      long delayNanos = hasQuorum ? 75 * Scheduler.MILLI : QUORUM_LOST_NANOS;
      member
          .machine()
          .after(
              delayNanos,
              () -> {
                if (seesQuorum(member) == hasQuorum && member.notifiedQuorum != hasQuorum) {
                  member.notifiedQuorum = hasQuorum;
                  member.node().deliver(new HostEvent.QuorumSeen(hasQuorum));
                }
              });
    }
  }
}

package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.core.protocol.LogEntry;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.ArrayList;
import java.util.List;

/** One node's state in the Raft model. */
final class RaftMember {
  private final SimNode node;

  /** The number of log entries that are synced to its disk. */
  long syncedLength;

  /** The number of entries that it has applied, or is scheduled to apply, since it started. */
  long appliedLength;

  /** When the last of those entries is applied. */
  long appliedAtNanos;

  /** The term that it believes it leads; 0 if none. */
  long leaderTerm;

  /**
   * The entries submitted to it that it has not committed. When it steps down, they fail with an
   * unknown outcome.
   */
  final List<LogEntry> unanswered = new ArrayList<>();

  long notifiedTerm;
  String notifiedLeader = "";
  boolean notifiedQuorum;
  long applyLagNanos;

  /** Until when its log delays the entries submitted in this term. */
  long stalledUntilNanos;

  RaftMember(SimNode node) {
    this.node = node;
  }

  SimNode node() {
    return node;
  }

  SimMachine machine() {
    return node.machine();
  }

  /** Discards everything that is not on disk. */
  void clearVolatileState() {
    leaderTerm = 0;
    unanswered.clear();
    notifiedTerm = 0;
    notifiedLeader = "";
    notifiedQuorum = false;
    appliedLength = 0;
    appliedAtNanos = 0;
  }
}

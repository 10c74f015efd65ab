package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.core.machine.ApplyResult;
import dev.incumbent.core.machine.Backup;
import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.machine.CoordinatorStateMachine;
import dev.incumbent.core.machine.StateConfig;
import dev.incumbent.core.protocol.LogEntry;
import dev.incumbent.lab.simulation.SimEnvironment;
import java.util.ArrayList;
import java.util.List;

/**
 * The committed entries, with the result of applying each. The production state machine applies
 * each entry once for all nodes, because it is deterministic.
 */
final class RaftLog {
  /** One committed entry and the state after it. {@code applied} is empty for a leader's no-op. */
  record Committed(List<ApplyResult> applied, CoordinatorState state) {}

  private final CoordinatorStateMachine machine;
  private final List<Committed> entries = new ArrayList<>();
  private CoordinatorState initial;
  private long baseIndex;

  RaftLog(StateConfig config) {
    machine = new CoordinatorStateMachine(config);
    initial = machine.state();
  }

  /** The number of committed entries. */
  long length() {
    return entries.size();
  }

  Committed get(long position) {
    return entries.get((int) position - 1);
  }

  /** The state before the first entry. */
  CoordinatorState initial() {
    return initial;
  }

  CoordinatorState state() {
    return machine.state();
  }

  CoordinatorState stateAt(long position) {
    return position == 0 ? initial : get(position).state();
  }

  ApplyResult append(long term, LogEntry entry) {
    ApplyResult applied = machine.apply(term, baseIndex + length() + 1, entry);
    machine.state().checkInvariants();
    entries.add(new Committed(List.of(applied), machine.state()));
    return applied;
  }

  /** Appends the no-op with which a new leader starts its term. */
  void appendNoOp() {
    entries.add(new Committed(List.of(), machine.state()));
  }

  /** Discards the entries after that position, although they were committed. */
  void truncateAfter(long position) {
    machine.restore(stateAt(position));
    entries.subList((int) position, entries.size()).clear();
  }

  /** Starts an empty log for a new cluster, from a backup of that state. */
  void restore(CoordinatorState snapshot, long nowMillis) {
    // Every backup counts as taken at the start of the run, at wall-clock time 0.
    Backup backup = new Backup(new Backup.Origin(SimEnvironment.CLUSTER_ID, 0), snapshot);
    initial = backup.restored(Backup.offset(snapshot.lastToken(), 0, nowMillis));
    machine.restore(initial);
    baseIndex = initial.index();
    entries.clear();
  }
}

package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.core.machine.ApplyResult;
import dev.incumbent.core.machine.Backup;
import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.machine.CoordinatorStateMachine;
import dev.incumbent.core.machine.StateConfig;
import dev.incumbent.core.protocol.LogEntry;
import dev.incumbent.lab.simulation.SimWorld;
import java.util.ArrayList;
import java.util.List;

/**
 * What is committed, and what applying each entry did: computed once by the production state
 * machine, because it does the same on every node.
 */
final class RaftLog {
  /** One committed entry; without {@code applied} it is the engine's own. */
  record Committed(List<ApplyResult> applied, CoordinatorState state) {}

  private final CoordinatorStateMachine machine;
  private final List<Committed> entries = new ArrayList<>();
  private CoordinatorState initial;
  private long before;

  RaftLog(StateConfig config) {
    machine = new CoordinatorStateMachine(config);
    initial = machine.state();
  }

  /** How many entries are committed. */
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
    ApplyResult applied = machine.apply(term, before + length() + 1, entry);
    entries.add(new Committed(List.of(applied), machine.state()));
    return applied;
  }

  /** The entry with which a new leader begins. */
  void appendOwn() {
    entries.add(new Committed(List.of(), machine.state()));
  }

  /** What came after that position is gone, though it was committed. */
  void forgetAfter(long position) {
    machine.restore(stateAt(position));
    entries.subList((int) position, entries.size()).clear();
  }

  /** Everything is new nodes, and goes on from a copy of that state. */
  void restore(CoordinatorState copy, long nowMillis) {
    // Backups count as taken when the world began, at which its wall clock showed 0.
    Backup backup = new Backup(new Backup.Origin(SimWorld.CLUSTER, 0), copy);
    initial = backup.restored(Backup.offset(copy.lastToken(), 0, nowMillis));
    machine.restore(initial);
    before = initial.index();
    entries.clear();
  }
}

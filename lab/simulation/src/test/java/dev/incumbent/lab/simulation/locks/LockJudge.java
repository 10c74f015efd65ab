package dev.incumbent.lab.simulation.locks;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.election.Conditions;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.lab.simulation.renewals.port.Belief;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks the writes that take effect, and the leaderships that the processes believe in.
 *
 * <ul>
 *   <li>S-1: a grant's token is above the record's, and above all that its writer has seen.
 *   <li>S-2: two leaderships of a key are valid together only after a rollback that the later one
 *       could not know of.
 *   <li>S-9: an unread grant does not take effect after a later write of its process to that key.
 *   <li>marker: a marked record has nothing that a holder, a waiter or an operator needs. This is
 *       judged from the public view, independently of {@code PlainRecords.isPlain}.
 *   <li>order: a record's index grows and its version does not return, or a reader would be misled.
 * </ul>
 */
final class LockJudge {
  /** For how many writes a record shows whether it descends from an earlier one. */
  private static final int KEPT_WRITES = 16;

  /** The latest entries of a key's history come last. */
  private sealed interface Entry {}

  private record Written(Write write) implements Entry {}

  /**
   * @param server the new server after a failover; 0 after a restore
   * @param witnesses the processes whose last reply had shown the lease that was lost
   */
  private record Rollback(
      long atNanos, int server, Optional<Write> lost, List<LockProcess> witnesses)
      implements Entry {}

  /** A leadership, and the position in its key's history of the write that granted it. */
  private record Holder(LockProcess process, Belief belief, int position) {}

  private final Findings findings;
  private final Scheduler scheduler;
  private final List<LockProcess> processes;
  private final Map<String, List<Entry>> histories = new HashMap<>();
  private final Map<String, Long> indexes = new HashMap<>();
  private final List<Holder> holders = new ArrayList<>();

  LockJudge(Findings findings, Scheduler scheduler, List<LockProcess> processes) {
    this.findings = findings;
    this.scheduler = scheduler;
    this.processes = processes;
  }

  private List<Entry> history(String key) {
    return histories.computeIfAbsent(key, any -> new ArrayList<>());
  }

  void onWrite(Optional<Write> before, Write write) {
    RecordState state = write.decode();
    Supplier<String> what = () -> write + " replaces " + before;
    long lastToken = before.map(it -> it.row().token()).orElse(0L);
    long token = write.row().token();
    findings.require(token >= Math.max(lastToken, write.seenToken()), "S-1", what);
    if (state.lease().isPresent() && isGrant(state)) {
      long granted = state.lease().orElseThrow().token().value();
      findings.require(granted > Math.max(lastToken, write.seenToken()), "S-1", what);
    }
    if (write.isMarked()) {
      findings.require(isDispensable(state), "marker", what);
    }
    checkOrder(before, write, state, what);
    noteSituations(before, write);
    history(write.key()).add(new Written(write));
  }

  private static boolean isGrant(RecordState state) {
    return state.eventsAfter(state.index() - 1).orElseThrow().stream()
        .anyMatch(it -> it.kind() == ElectionEvent.Kind.GRANTED);
  }

  private static boolean isDispensable(RecordState state) {
    ElectionView view = state.view().orElseThrow();
    return view.holder().isEmpty()
        && view.queue().isEmpty()
        && view.conditions().equals(Conditions.NONE)
        && view.history().stream()
            .allMatch(it ->
                it.reason() == EndReason.RESIGNED
                    && it.endedAtMillis() - it.grantedAtMillis() < 100
                    && !WideLockSimulation.NOTABLE_NOTES.contains(it.detail()));
  }

  /** Compares the write with the others since the key's last rollback. */
  private void checkOrder(
      Optional<Write> before, Write write, RecordState state, Supplier<String> what) {
    Long known = indexes.put(write.key(), state.index());
    long index = known != null ? known : before.map(it -> it.decode().index()).orElse(0L);
    // After a rollback, two plain records can have one token, and so one version. Either will do.
    boolean mayKnowAnother =
        !write.isUnread()
            && before.filter(Write::isMarked).isPresent()
            && history(write.key()).stream().anyMatch(Rollback.class::isInstance);
    findings.require(state.index() > index || mayKnowAnother, "order", what);
    for (Entry entry : history(write.key()).reversed()) {
      if (!(entry instanceof Written(Write earlier))) {
        return;
      }
      findings.require(earlier.row().version() != write.row().version(), "order", what);
      boolean wasSentLater =
          earlier.writer() == write.writer() && earlier.sentNanos() > write.sentNanos();
      // The sweep's session does not know of the client's writes.
      findings.require(!write.isUnread() || !wasSentLater || write.writer().sweeps, "S-9", what);
    }
  }

  private void noteSituations(Optional<Write> before, Write write) {
    findings.reach(
        Situation.LAST_RELEASE_REMOVED_A_MARKER,
        write.writer().isReleased && before.filter(Write::isMarked).isPresent());
    if (!write.isUnread()) {
      return;
    }
    findings.reached.add(
        before
            .map(it ->
                it.writer() == write.writer()
                    ? Situation.OWN_RECORD_REPLACED
                    : Situation.OTHERS_RECORD_REPLACED)
            .orElse(Situation.MISSING_RECORD_CREATED));
    if (before.isPresent()) {
      findings.reach(
          Situation.REPLACED_AFTER_A_ROLLBACK, history(write.key()).getLast() instanceof Rollback);
      findings.reach(
          Situation.REPLACED_AFTER_THE_TIMEOUT,
          scheduler.now() - write.sentNanos() > LockProcess.TIMEOUT_NANOS);
      findings.reach(
          Situation.REPLACED_FAR_ABOVE_THE_OTHER_KEYS,
          write.row().token() > WideLockSimulation.FAR_FLOOR);
    }
  }

  void onRollback(String key, Optional<Write> lost, int server) {
    indexes.remove(key);
    Optional<RecordState.Lease> lease = lost.flatMap(it -> it.decode().lease());
    findings.reach(Situation.LEASE_LOST_IN_A_ROLLBACK, lease.isPresent());
    List<LockProcess> witnesses =
        processes.stream().filter(it -> lease.isPresent() && it.lastSaw(key).equals(lost)).toList();
    history(key).add(new Rollback(scheduler.now(), server, lost, witnesses));
  }

  void onGranted(LockProcess process, Belief belief) {
    List<Entry> history = history(belief.election());
    int position = 0;
    while (position < history.size() && !isGrantOf(history.get(position), process, belief)) {
      position++;
    }
    findings.require(position < history.size(), "S-1", () -> belief + " was never stored");
    holders.add(new Holder(process, belief, position));
    checkOverlaps();
  }

  private static boolean isGrantOf(Entry entry, LockProcess process, Belief belief) {
    return entry instanceof Written(Write write)
        && write.writer() == process
        && write.row().token() >= belief.token()
        && write.decode().lease().filter(it -> it.token().value() == belief.token()).isPresent();
  }

  void onEnded(LockProcess process, Belief belief) {
    holders.removeIf(it -> it.process() == process && it.belief() == belief);
  }

  void onCrash(LockProcess process) {
    holders.removeIf(it -> it.process() == process);
  }

  /** Only a grant or a renewal can start an overlap. */
  void checkOverlaps() {
    for (Holder first : holders) {
      for (Holder second : holders) {
        if (first.position() < second.position()
            && first.belief().election().equals(second.belief().election())
            && first.belief().isValid()
            && second.belief().isValid()) {
          findings.require(
              isExcused(first, second), "S-2", () -> first + " is valid beside " + second);
        }
      }
    }
  }

  private boolean isExcused(Holder first, Holder second) {
    List<Entry> between =
        history(first.belief().election()).subList(first.position(), second.position() + 1);
    for (int i = 0; i < between.size(); i++) {
      if (between.get(i) instanceof Rollback rollback
          && !mustWait(second.process(), first, rollback, between.subList(i + 1, between.size()))) {
        return true;
      }
    }
    return false;
  }

  /**
   * A process must wait after a failover if it knew an earlier server. After a restore, it must if
   * it had seen the lease, and no other process's unread grant has hidden that.
   */
  private static boolean mustWait(
      LockProcess process, Holder first, Rollback rollback, List<Entry> since) {
    if (rollback.server() > 0) {
      return process.firstServer < rollback.server();
    }
    return rollback.witnesses().contains(process)
        && rollback.lost().filter(it -> it.row().holder().equals(first.process().name)).isPresent()
        && since.size() < KEPT_WRITES
        && since.stream()
            .allMatch(it -> it instanceof Written(Write write) && !hides(write, process, rollback));
  }

  private static boolean hides(Write write, LockProcess witness, Rollback rollback) {
    return write.writer() == witness ? write.sentNanos() <= rollback.atNanos() : write.isUnread();
  }
}

package dev.incumbent.lab.simulation.check;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.OperatorAct;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Checks what S-1 promises on a store about pauses and completed runs.
 *
 * <ul>
 *   <li>A process that rewrites a rolled-back record restores the pause or resumption that it had
 *       seen, unless an operator has acted since. It also restores the completed run.
 *   <li>No process undoes a pause that was written after the last rollback, unless asked to.
 * </ul>
 */
final class HealingCheck {
  /** The elections whose last pause neither a rollback nor a request has undone. */
  private final TreeSet<ElectionName> paused = new TreeSet<>();

  void onRollback(ElectionName election) {
    paused.remove(election);
  }

  /**
   * @param applied the requests that took effect for the first time with this write
   */
  void onWrite(RecordCheck.Write write, RecordState after, List<Operation> applied) {
    RecordCheck.Knowledge knew = write.knowledge();
    if (knew.isOperating()) {
      paused.remove(after.name());
    } else if (paused.contains(after.name()) && !after.isPaused()) {
      throw new ViolationException("S-1", write.writer() + " undoes a pause of " + after.name());
    }
    if (after.isPaused() && applied.stream().anyMatch(HealingCheck::isPause)) {
      paused.add(after.name());
    }
    knew.lost().ifPresent(lost -> checkRestored(write, lost, after));
  }

  private static boolean isPause(Operation operation) {
    return operation instanceof Operation.Operate it && it.act() instanceof OperatorAct.Pause;
  }

  private static void checkRestored(RecordCheck.Write write, RecordState lost, RecordState after) {
    if (after.view().isEmpty()) {
      return;
    }
    if (!write.knowledge().isOperating() && after.isPaused() != lost.isPaused()) {
      throw new ViolationException(
          "S-1", write.writer() + " loses a pause or resumption of " + after.name());
    }
    if (write.knowledge().owesRun() && lastRunMillis(after) < lastRunMillis(lost)) {
      throw new ViolationException(
          "S-1", write.writer() + " loses the completed run of " + after.name());
    }
  }

  private static long lastRunMillis(RecordState state) {
    Optional<ElectionView.Run> run = state.view().flatMap(ElectionView::lastRun);
    return run.map(ElectionView.Run::beganAtMillis).orElse(-1L);
  }
}

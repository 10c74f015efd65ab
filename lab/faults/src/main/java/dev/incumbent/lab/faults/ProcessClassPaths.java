package dev.incumbent.lab.faults;

import java.util.List;
import java.util.Optional;

/**
 * The class paths of a run's processes.
 *
 * @param correct has no seeded bug; the witness always uses it
 * @param first for the first incarnation of a node or candidate
 * @param restarted for later incarnations
 */
record ProcessClassPaths(JavaCommand correct, JavaCommand first, JavaCommand restarted) {
  static ProcessClassPaths of(JavaCommand correct, Optional<SeededBug> bug) {
    JavaCommand restarted = bug.map(b -> correct.classPathFirst(b.entry())).orElse(correct);
    boolean correctAtFirst = bug.filter(SeededBug::onlyAfterRestart).isPresent();
    return new ProcessClassPaths(correct, correctAtFirst ? correct : restarted, restarted);
  }

  /** Returns the command that starts the given incarnation of a node or candidate. */
  List<String> command(String incarnation, List<String> arguments) {
    return (LabProcess.isFirst(incarnation) ? first : restarted).command(arguments);
  }
}

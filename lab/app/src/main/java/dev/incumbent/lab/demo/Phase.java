package dev.incumbent.lab.demo;

import dev.incumbent.lab.Figure;
import java.sql.SQLException;
import java.util.SortedMap;

/** One phase of the demo. */
interface Phase {
  /** The name in the result. */
  String name();

  /** What happens, in one sentence. */
  String summary();

  /**
   * Runs the phase.
   *
   * @return the measurements, by name
   * @throws PhaseFailedException if a guarantee is violated, or the phase is inconclusive
   */
  SortedMap<String, Figure> run(DemoCluster cluster, Narrator narrator)
      throws PhaseFailedException, InterruptedException, SQLException;
}

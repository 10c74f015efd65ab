package dev.incumbent.lab.demo;

import dev.incumbent.lab.Figure;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * {@code coordinator-crash}: kills the Raft leader several times. The election's leader should not
 * change.
 */
final class CoordinatorCrashPhase implements Phase {
  private static final int TIMES = 2;

  @Override
  public String name() {
    return "coordinator-crash";
  }

  @Override
  public String summary() {
    return "kill -9 the Raft leader " + TIMES + " times; each time it restarts and catches up";
  }

  @Override
  public SortedMap<String, Figure> run(DemoCluster cluster, Narrator narrator)
      throws PhaseFailedException, InterruptedException {
    Figure figure = Figure.millis();
    for (int i = 0; i < TIMES; i++) {
      DemoCluster.Leader _ = cluster.awaitWritingLeader("L-3");
      int node = cluster.awaitReadyNode("L-2");
      long killed = cluster.killNode(node);
      long acknowledged = cluster.awaitWrite("L-3").atNanos();
      figure.addNanos(acknowledged - killed);
      cluster.outages().add(killed, acknowledged);
      narrator.print(
          "killed node "
              + (node + 1)
              + ", the Raft leader: next write acknowledged after "
              + (acknowledged - killed) / 1_000_000
              + " ms");
      cluster.startNodes(List.of(node));
      cluster.awaitCaughtUp(node);
    }
    SortedMap<String, Figure> figures = new TreeMap<>();
    figures.put("crashToNextAcknowledgedWrite", figure);
    return figures;
  }
}

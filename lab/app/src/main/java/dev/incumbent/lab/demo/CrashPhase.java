package dev.incumbent.lab.demo;

import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import java.util.SortedMap;
import java.util.TreeMap;

/** {@code crash}: kills the leader several times, and waits for each successor. */
final class CrashPhase implements Phase {
  private static final int TIMES = 3;

  @Override
  public String name() {
    return "crash";
  }

  @Override
  public String summary() {
    return "kill -9 the leader " + TIMES + " times, with fast failover";
  }

  @Override
  public SortedMap<String, Figure> run(DemoCluster cluster, Narrator narrator)
      throws PhaseFailedException, InterruptedException {
    Figure figure = Figure.millis();
    for (int i = 0; i < TIMES; i++) {
      DemoCluster.Leader old = cluster.awaitWritingLeader("L-1");
      long killed = cluster.killCandidate(old.number());
      DemoCluster.Leader next = cluster.awaitLeader(old.token(), "L-1");
      figure.addNanos(next.electedNanos() - killed);
      narrator.print("killed " + old + ": " + next.electedAfter(killed));
      CandidateProcess replacement = cluster.startCandidate(old.number());
      cluster.awaitCampaigning(replacement);
    }
    SortedMap<String, Figure> figures = new TreeMap<>();
    figures.put("crashToElected", figure);
    return figures;
  }
}

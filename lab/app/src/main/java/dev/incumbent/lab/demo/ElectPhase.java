package dev.incumbent.lab.demo;

import dev.incumbent.lab.Figure;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * {@code elect}: starts three candidates, and waits until one leads. It first kills those of an
 * earlier attempt.
 */
final class ElectPhase implements Phase {
  @Override
  public String name() {
    return "elect";
  }

  @Override
  public String summary() {
    return "three candidates campaign; one is elected";
  }

  @Override
  public SortedMap<String, Figure> run(DemoCluster cluster, Narrator narrator)
      throws PhaseFailedException, InterruptedException {
    cluster.killCandidates();
    long before = System.nanoTime();
    for (int number = 1; number <= DemoCluster.CANDIDATES; number++) {
      var _ = cluster.startCandidate(number);
    }
    DemoCluster.Leader leader = cluster.awaitCurrentLeader("L-2");
    narrator.print("c" + leader.number() + " leads with token " + leader.token());
    Figure figure = Figure.millis();
    figure.addNanos(leader.electedNanos() - before);
    SortedMap<String, Figure> figures = new TreeMap<>();
    figures.put("processStartToElected", figure);
    return figures;
  }
}

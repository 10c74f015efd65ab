package dev.incumbent.lab.demo;

import dev.incumbent.lab.Figure;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * {@code elect}: three contenders start, and one of them leads; those of an earlier try are gone.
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
  public SortedMap<String, Figure> play(DemoCluster cluster, Narrator narrator)
      throws PhaseFailedException, InterruptedException {
    cluster.killContenders();
    long before = System.nanoTime();
    for (int contender = 1; contender <= DemoCluster.CONTENDERS; contender++) {
      var unused = cluster.startContender(contender);
    }
    DemoCluster.Leader leader = cluster.awaitCurrentLeader("L-2");
    narrator.say("c" + leader.contender() + " leads with token " + leader.token());
    Figure figure = Figure.millis();
    figure.addNanos(leader.electedNanos() - before);
    SortedMap<String, Figure> figures = new TreeMap<>();
    figures.put("processStartToElected", figure);
    return figures;
  }
}

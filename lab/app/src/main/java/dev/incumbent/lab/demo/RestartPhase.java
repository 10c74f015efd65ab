package dev.incumbent.lab.demo;

import dev.incumbent.lab.Figure;
import java.util.SortedMap;
import java.util.TreeMap;

/** {@code restart}: kills every node and candidate, stops the database, and restarts them all. */
final class RestartPhase implements Phase {
  @Override
  public String name() {
    return "restart";
  }

  @Override
  public String summary() {
    return "kill -9 every node and candidate, stop the database, then restart everything";
  }

  @Override
  public SortedMap<String, Figure> run(DemoCluster cluster, Narrator narrator)
      throws PhaseFailedException, InterruptedException {
    DemoCluster.Leader old = cluster.awaitWritingLeader("S-1");
    stopEverything(cluster);
    narrator.print("everything is down; the last token was " + old.token());
    long startNanos = System.nanoTime();
    cluster.startServers();
    long ready = System.nanoTime();
    for (int number = 1; number <= DemoCluster.CANDIDATES; number++) {
      var _ = cluster.startCandidate(number);
    }
    // Any token ends the wait, so that a smaller one is reported as a violation, not as a timeout.
    DemoCluster.Leader next = cluster.awaitAnyLeader("S-1");
    if (next.token() <= old.token()) {
      throw new PhaseFailedException("S-1", next + " was elected after " + old);
    }
    DemoCluster.Leader _ = cluster.awaitWritingLeader("L-2");
    narrator.print("c" + next.number() + " leads with token " + next.token());
    SortedMap<String, Figure> figures = new TreeMap<>();
    figures.put("startToNodesReady", Figure.millis(ready - startNanos));
    figures.put("startToElected", Figure.millis(next.electedNanos() - startNanos));
    return figures;
  }

  private static void stopEverything(DemoCluster cluster) throws InterruptedException {
    cluster.killCandidates();
    for (int node = 0; node < cluster.cluster().size(); node++) {
      var _ = cluster.killNode(node);
    }
    cluster.database().stop();
    cluster.allDown();
  }
}

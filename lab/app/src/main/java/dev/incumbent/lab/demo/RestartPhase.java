package dev.incumbent.lab.demo;

import dev.incumbent.lab.Figure;
import java.util.SortedMap;
import java.util.TreeMap;

/** {@code restart}: everything is killed, the database is stopped, and all of it starts again. */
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
  public SortedMap<String, Figure> play(DemoCluster cluster, Narrator narrator)
      throws PhaseFailedException, InterruptedException {
    DemoCluster.Leader old = cluster.awaitWritingLeader("S-1");
    endEverything(cluster);
    narrator.say("everything is down; the last token was " + old.token());
    long begin = System.nanoTime();
    cluster.startServers();
    long ready = System.nanoTime();
    for (int contender = 1; contender <= DemoCluster.CONTENDERS; contender++) {
      var unused = cluster.startContender(contender);
    }
    DemoCluster.Leader next = cluster.awaitLeader(0, "S-1");
    if (next.token() <= old.token()) {
      throw new PhaseFailedException("S-1", next + " was elected after " + old);
    }
    DemoCluster.Leader unused = cluster.awaitWritingLeader("L-2");
    narrator.say("c" + next.contender() + " leads with token " + next.token());
    SortedMap<String, Figure> figures = new TreeMap<>();
    figures.put("startToNodesReady", Figure.millis(ready - begin));
    figures.put("startToElected", Figure.millis(next.electedNanos() - begin));
    return figures;
  }

  private static void endEverything(DemoCluster cluster) throws InterruptedException {
    cluster.killContenders();
    for (int node = 0; node < cluster.cluster().size(); node++) {
      var unused = cluster.killNode(node);
    }
    cluster.database().stop();
    cluster.allDown();
  }
}

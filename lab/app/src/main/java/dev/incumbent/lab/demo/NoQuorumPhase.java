package dev.incumbent.lab.demo;

import dev.incumbent.election.FencedStore;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Read;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.history.HistoryEvent;
import dev.incumbent.hosts.CpuTime;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lease.LeaseTimings;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;

/**
 * {@code no-quorum}: kills two of the three nodes. The leader stops by itself, and nothing changes
 * until they are back.
 */
final class NoQuorumPhase implements Phase {
  private final Random random;

  NoQuorumPhase(Random random) {
    this.random = random;
  }

  @Override
  public String name() {
    return "no-quorum";
  }

  @Override
  public String summary() {
    return "with two nodes down, writes fail, reads are marked stale and the leader stops; "
        + "with the nodes back, a leader is elected";
  }

  @Override
  public SortedMap<String, Figure> run(DemoCluster cluster, Narrator narrator)
      throws PhaseFailedException, InterruptedException {
    DemoCluster.Leader old = cluster.awaitWritingLeader("L-2");
    Map<String, CpuTime> before = DemoCluster.cpuTimes(old.candidate());
    int survivor = random.nextInt(cluster.cluster().size());
    List<Integer> down = killAllBut(survivor, cluster);
    long from = System.nanoTime();
    narrator.print("killed two nodes; only node " + (survivor + 1) + " is left");
    requireOnlyStaleReads(cluster, narrator);
    long stopNanos =
        cluster
                .awaitLine(
                    old.candidate(),
                    "stop at its local deadline",
                    "S-7",
                    CandidateProcess.event("stop", old.token()))
                .nanos()
            - from;
    narrator.print(old + " stopped at its local deadline after " + stopNanos / 1_000_000 + " ms");
    long to = System.nanoTime();
    // A thread that waits for a CPU reports its stop that much later.
    long cpuWaitNanos = DemoCluster.waitedNanos(old.candidate(), before);
    cluster.record(
        new HistoryEvent.NoQuorum(
            from, to, LeaseTimings.defaults().ttl().toNanos() + cpuWaitNanos));
    cluster.startNodes(down);
    long restartedNanos = System.nanoTime();
    DemoCluster.Leader next = cluster.awaitLeader(old.token(), "L-2");
    narrator.print("nodes restarted: c" + next.number() + " leads with token " + next.token());
    SortedMap<String, Figure> figures = new TreeMap<>();
    figures.put("quorumLostToLeaderStopped", Figure.millis(stopNanos));
    figures.put(
        "nodesReadyToElected", Figure.millis(Math.max(0, next.electedNanos() - restartedNanos)));
    return figures;
  }

  private static List<Integer> killAllBut(int survivor, DemoCluster cluster)
      throws InterruptedException {
    List<Integer> down = new ArrayList<>();
    for (int node = 0; node < cluster.cluster().size(); node++) {
      if (node != survivor) {
        var _ = cluster.killNode(node);
        down.add(node);
      }
    }
    return down;
  }

  private static void requireOnlyStaleReads(DemoCluster cluster, Narrator narrator)
      throws PhaseFailedException, InterruptedException {
    boolean _ =
        cluster
            .liveness()
            .await(
                "a stale read to succeed",
                "S-10",
                () ->
                    Optional.of(read(cluster, narrator, Freshness.STALE))
                        .filter(answered -> answered));
    if (read(cluster, narrator, Freshness.LINEARIZABLE)) {
      throw new PhaseFailedException("S-10", "a linearizable read succeeded without a quorum");
    }
  }

  /** Reads the counter, and returns whether the read succeeded. */
  private static boolean read(DemoCluster cluster, Narrator narrator, Freshness freshness) {
    long startNanos = System.nanoTime();
    try {
      Read<Optional<FencedStore.Stored>> read =
          cluster.coordinator().store().get(DemoCandidate.COUNTER_KEY, freshness).join();
      long position = read.value().map(FencedStore.Stored::version).orElse(0L);
      cluster.record(
          new HistoryEvent.Read(
              "demo",
              DemoCandidate.KEY_VALUE,
              startNanos,
              System.nanoTime(),
              read.linearizable(),
              position));
      narrator.print("a stale read succeeds: " + age(read));
      return true;
    } catch (CompletionException e) {
      if (e.getCause() instanceof IncumbentException error) {
        narrator.print(
            "a "
                + freshness.name().toLowerCase(Locale.ROOT)
                + " read is rejected: "
                + error.failure().message());
        return false;
      }
      throw e;
    }
  }

  private static String age(Read<?> read) {
    return read.ageMillis().isPresent()
        ? "at most " + read.ageMillis().getAsLong() + " ms old"
        : "of unknown age";
  }
}

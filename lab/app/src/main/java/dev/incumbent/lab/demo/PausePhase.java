package dev.incumbent.lab.demo;

import dev.incumbent.history.HistoryEvent;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.harness.LedgerTable;
import dev.incumbent.lease.LeaseTimings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * {@code pause}: pauses the leader in the middle of a write, for longer than its lease. Its later
 * writes must be rejected.
 */
final class PausePhase implements Phase {
  @Override
  public String name() {
    return "pause";
  }

  @Override
  public String summary() {
    return "SIGSTOP the leader between its fence check and its commit, until its lease has "
        + "expired and another candidate leads; then SIGCONT";
  }

  @Override
  public SortedMap<String, Figure> run(DemoCluster cluster, Narrator narrator)
      throws PhaseFailedException, InterruptedException {
    DemoCluster.Leader old = awaitHeldWrite(cluster);
    CandidateProcess paused = old.candidate();
    long stopped = System.nanoTime();
    paused.child().signal("STOP");
    narrator.print("paused " + old + " in an open transaction");
    DemoCluster.Leader next = cluster.awaitLeader(old.token(), "L-1");
    narrator.print(next.electedAfter(stopped));
    awaitLeaseExpiry(stopped, narrator);
    long resumed = System.nanoTime();
    paused.child().signal("CONT");
    paused.child().say("go");
    narrateStaleWrites(cluster, old, next, narrator);
    long seen =
        cluster
            .awaitLine(
                paused,
                "notice that it must stop",
                "S-7",
                CandidateProcess.event("stop", old.token()))
            .nanos();
    if (seen < resumed) {
      throw PhaseFailedException.inconclusive(old + " had been told to stop before it was paused");
    }
    String gap =
        "c%s was paused for %s ms".formatted(old.number(), (resumed - stopped) / 1_000_000);
    cluster.record(new HistoryEvent.Fault("pause", paused.process(), gap));
    return new TreeMap<>(
        Map.of(
            "pauseToElected", Figure.millis(next.electedNanos() - stopped),
            "resumedToStopSeen", Figure.millis(seen - resumed)));
  }

  /**
   * Extends the pause until the lease has expired, although the failure detector noticed it much
   * earlier.
   */
  private static void awaitLeaseExpiry(long stoppedNanos, Narrator narrator)
      throws InterruptedException {
    narrator.waitingFor("the paused leader's lease to expire");
    long expiryNanos = stoppedNanos + LeaseTimings.defaults().ttl().toNanos();
    long remainingNanos = expiryNanos - System.nanoTime();
    if (remainingNanos > 0) {
      Thread.sleep(remainingNanos / 1_000_000 + 1);
    }
  }

  /**
   * Waits until the leader is holding a write before its commit. On a busy machine, the leader may
   * change meanwhile.
   */
  private static DemoCluster.Leader awaitHeldWrite(DemoCluster cluster)
      throws InterruptedException, PhaseFailedException {
    while (true) {
      DemoCluster.Leader leader = cluster.awaitWritingLeader("L-1");
      CandidateProcess candidate = leader.candidate();
      candidate.child().say("hold");
      boolean held =
          cluster
              .liveness()
              .await(
                  candidate.process() + " to be in the middle of a write",
                  "L-1",
                  () ->
                      candidate.find(CandidateProcess.event("held", leader.token())).isPresent()
                          ? Optional.of(true)
                          : Optional.of(false).filter(_ -> !leader.isCurrent()));
      if (held) {
        return leader;
      }
      candidate.child().say("go");
    }
  }

  private static void narrateStaleWrites(
      DemoCluster cluster, DemoCluster.Leader old, DemoCluster.Leader next, Narrator narrator)
      throws InterruptedException, PhaseFailedException {
    for (String store : List.of(DemoCandidate.KEY_VALUE, LedgerTable.STORAGE)) {
      CandidateProcess.Line late =
          cluster.awaitLine(
              old.candidate(),
              "attempt a write to " + store,
              "S-3",
              CandidateProcess.event("late", old.token())
                  .and(line -> line.arguments().get(1).equals(store)));
      String answer = String.join(" ", late.arguments().subList(2, late.arguments().size()));
      narrator.print(
          "resumed c"
              + old.number()
              + " writes to "
              + store
              + " with token "
              + old.token()
              + " while token "
              + next.token()
              + " leads: "
              + answer);
    }
  }
}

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
 * {@code pause}: the leader is stopped beyond its lease with a write half-way; what it does later
 * is refused.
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
  public SortedMap<String, Figure> play(DemoCluster cluster, Narrator narrator)
      throws PhaseFailedException, InterruptedException {
    DemoCluster.Leader old = awaitHeldWrite(cluster);
    CandidateProcess paused = old.contestant();
    long stopped = System.nanoTime();
    paused.child().signal("STOP");
    narrator.say("paused " + old + " in an open transaction");
    DemoCluster.Leader next = cluster.awaitLeader(old.token(), "L-1");
    narrator.say(next.electedAfter(stopped));
    awaitLeaseOver(stopped, narrator);
    long resumed = System.nanoTime();
    paused.child().signal("CONT");
    paused.child().say("go");
    refusals(cluster, old, next, narrator);
    long seen =
        cluster
            .awaitLine(
                paused,
                "notice that it must stop",
                "S-7",
                CandidateProcess.word("stop", old.token()))
            .nanos();
    if (seen < resumed) {
      throw PhaseFailedException.showsNothing(old + " had been told to stop before it was paused");
    }
    String gap =
        "c%s was paused for %s ms".formatted(old.contender(), (resumed - stopped) / 1_000_000);
    cluster.record(new HistoryEvent.Fault("pause", paused.process(), gap));
    return new TreeMap<>(
        Map.of(
            "pauseToElected", Figure.millis(next.electedNanos() - stopped),
            "resumedToStopSeen", Figure.millis(seen - resumed)));
  }

  /** Its silence was found long before: the pause goes on until nothing of its lease is left. */
  private static void awaitLeaseOver(long stoppedNanos, Narrator narrator)
      throws InterruptedException {
    narrator.awaits("the paused leader's lease to expire");
    long over = stoppedNanos + LeaseTimings.defaults().ttl().toNanos();
    long left = over - System.nanoTime();
    if (left > 0) {
      Thread.sleep(left / 1_000_000 + 1);
    }
  }

  /** Waits until whoever leads is half-way through a write; on a busy machine that may change. */
  private static DemoCluster.Leader awaitHeldWrite(DemoCluster cluster)
      throws InterruptedException, PhaseFailedException {
    while (true) {
      DemoCluster.Leader leader = cluster.awaitWritingLeader("L-1");
      CandidateProcess candidate = leader.contestant();
      candidate.child().say("hold");
      boolean held =
          cluster
              .promises()
              .await(
                  candidate.process() + " to be in the middle of a write",
                  "L-1",
                  () ->
                      candidate.find(CandidateProcess.word("held", leader.token())).isPresent()
                          ? Optional.of(true)
                          : Optional.of(false).filter(lost -> !leader.isCurrent()));
      if (held) {
        return leader;
      }
      candidate.child().say("go");
    }
  }

  private static void refusals(
      DemoCluster cluster, DemoCluster.Leader old, DemoCluster.Leader next, Narrator narrator)
      throws InterruptedException, PhaseFailedException {
    for (String storage : List.of(DemoCandidate.KEY_VALUE, LedgerTable.STORAGE)) {
      CandidateProcess.Line late =
          cluster.awaitLine(
              old.contestant(),
              "attempt a write to " + storage,
              "S-3",
              CandidateProcess.word("late", old.token())
                  .and(line -> line.rest().get(1).equals(storage)));
      String answer = String.join(" ", late.rest().subList(2, late.rest().size()));
      narrator.say(
          "resumed c"
              + old.contender()
              + " writes to "
              + storage
              + " with token "
              + old.token()
              + " while token "
              + next.token()
              + " leads: "
              + answer);
    }
  }
}

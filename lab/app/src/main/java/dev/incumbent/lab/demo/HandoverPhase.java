package dev.incumbent.lab.demo;

import dev.incumbent.election.CandidateName;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.RepeatedRequest;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;

/** {@code handover}: the leader is asked to hand over to a named candidate, several times. */
final class HandoverPhase implements Phase {
  private static final int TIMES = 10;

  /**
   * A named successor that is not attached at that moment is passed over (L-4), and a leader that
   * has just gone is not asked: not more often than this.
   */
  private static final int MAY_MISS = 2;

  /** Two of the nodes have just started: a planned hand-over is measured once they are warm. */
  private static final Duration WARM_UP = Duration.ofSeconds(2);

  private final Random random;

  HandoverPhase(Random random) {
    this.random = random;
  }

  @Override
  public String name() {
    return "handover";
  }

  @Override
  public String summary() {
    return "planned handover to a named candidate, " + TIMES + " times";
  }

  @Override
  public SortedMap<String, Figure> play(DemoCluster cluster, Narrator narrator)
      throws PhaseFailedException, InterruptedException {
    Figure granted = Figure.millis();
    Figure elected = Figure.millis();
    int missed = 0;
    PromiseWatch.Beginning begun = cluster.promises().begin();
    Thread.sleep(WARM_UP.toMillis());
    for (int done = 0; done < TIMES; ) {
      int to = anotherThan(cluster.awaitCurrentLeader("L-4").contender());
      cluster.awaitStanding(cluster.contestant(to));
      DemoCluster.Leader old = cluster.awaitWritingLeader("L-4");
      if (old.contender() != to && request(cluster, to)) {
        DemoCluster.Leader next = cluster.awaitLeader(old.token(), "L-4");
        if (next.contender() == to) {
          measure(cluster, old, next, narrator, granted, elected);
          done++;
          continue;
        }
        narrator.say("c" + to + " is unavailable, so " + old + " hands over to " + next);
      }
      if (++missed > MAY_MISS) {
        throw cluster
            .promises()
            .missed("L-4", "c" + to + " was named as the successor but was not elected", begun);
      }
    }
    return new TreeMap<>(
        Map.of("workReturnedToGranted", granted, "workReturnedToElected", elected));
  }

  /** Granted is when the first fence, which costs nothing, was claimed; elected, when all were. */
  private static void measure(
      DemoCluster cluster,
      DemoCluster.Leader old,
      DemoCluster.Leader next,
      Narrator narrator,
      Figure granted,
      Figure elected)
      throws InterruptedException, PhaseFailedException {
    long returned = awaitNanos(cluster, old, "returned");
    granted.addNanos(awaitNanos(cluster, next, "claimed") - returned);
    elected.addNanos(next.electedNanos() - returned);
    double millis = (next.electedNanos() - returned) / 1e6;
    narrator.say(
        String.format(
            Locale.ROOT,
            "%s hands over to %s: %.1f ms after its work returned",
            old,
            next,
            millis));
  }

  private int anotherThan(int contender) {
    return 1
        + (contender - 1 + 1 + random.nextInt(DemoCluster.CONTENDERS - 1)) % DemoCluster.CONTENDERS;
  }

  private static long awaitNanos(DemoCluster cluster, DemoCluster.Leader leader, String word)
      throws InterruptedException, PhaseFailedException {
    return cluster
        .awaitLine(
            leader.contestant(),
            "report '" + word + "'",
            "S-5",
            CandidateProcess.word(word, leader.token()))
        .nanos();
  }

  /** Whether it is known that the leader was asked: else another may lead by now. */
  private static boolean request(DemoCluster cluster, int to) throws InterruptedException {
    CandidateName successor = new CandidateName("c" + to);
    try {
      var unused =
          RepeatedRequest.await(
              () ->
                  cluster
                      .coordinator()
                      .elections()
                      .requestHandover(DemoCluster.ELECTION, successor));
      return true;
    } catch (CompletionException e) {
      return false;
    }
  }
}

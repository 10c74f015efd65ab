package dev.incumbent.lab.demo;

import dev.incumbent.election.CandidateName;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.RetriedRequest;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;

/** {@code handover}: asks the leader to hand over to a named candidate, several times. */
final class HandoverPhase implements Phase {
  private static final int TIMES = 10;

  /**
   * How many hand-overs may miss. A named successor that is not attached at that moment is skipped
   * (L-4), and a leader that has just been replaced does not get the request.
   */
  private static final int MAX_MISSES = 2;

  /** Two nodes have just started, and hand-overs are measured after they have warmed up. */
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
  public SortedMap<String, Figure> run(DemoCluster cluster, Narrator narrator)
      throws PhaseFailedException, InterruptedException {
    Figure granted = Figure.millis();
    Figure elected = Figure.millis();
    int missed = 0;
    LivenessWatch.Baseline baseline = cluster.liveness().baseline();
    Thread.sleep(WARM_UP.toMillis());
    for (int done = 0; done < TIMES; ) {
      int to = randomOtherCandidate(cluster.awaitCurrentLeader("L-4").number());
      cluster.awaitCampaigning(cluster.candidate(to));
      DemoCluster.Leader old = cluster.awaitWritingLeader("L-4");
      if (old.number() != to && request(cluster, to)) {
        DemoCluster.Leader next = cluster.awaitLeader(old.token(), "L-4");
        if (next.number() == to) {
          measure(cluster, old, next, narrator, granted, elected);
          done++;
          continue;
        }
        narrator.print("c" + to + " is unavailable, so " + old + " hands over to " + next);
      }
      if (++missed > MAX_MISSES) {
        throw cluster
            .liveness()
            .failure("L-4", "c" + to + " was named as the successor but was not elected", baseline);
      }
    }
    return new TreeMap<>(
        Map.of("workReturnedToGranted", granted, "workReturnedToElected", elected));
  }

  /**
   * "Granted" is the claim of the first fence, which costs nothing. "Elected" is after all claims.
   */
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
    narrator.print(
        String.format(
            Locale.ROOT,
            "%s hands over to %s: %.1f ms after its work returned",
            old,
            next,
            millis));
  }

  private int randomOtherCandidate(int number) {
    return 1
        + (number - 1 + 1 + random.nextInt(DemoCluster.CANDIDATES - 1)) % DemoCluster.CANDIDATES;
  }

  private static long awaitNanos(DemoCluster cluster, DemoCluster.Leader leader, String event)
      throws InterruptedException, PhaseFailedException {
    return cluster
        .awaitLine(
            leader.candidate(),
            "report '" + event + "'",
            "S-5",
            CandidateProcess.event(event, leader.token()))
        .nanos();
  }

  /**
   * Returns whether the request is known to have been accepted. Otherwise the leader may have
   * changed.
   */
  private static boolean request(DemoCluster cluster, int to) throws InterruptedException {
    CandidateName successor = new CandidateName("c" + to);
    try {
      var _ =
          RetriedRequest.await(() ->
              cluster.coordinator().elections().requestHandover(DemoCluster.ELECTION, successor));
      return true;
    } catch (CompletionException _) {
      return false;
    }
  }
}

package dev.incumbent.lab.bench.failover;

import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.ServerCrash;
import dev.incumbent.lab.bench.driver.Workload;
import java.time.Duration;
import java.util.Optional;

/**
 * Crashes the coordinator's own leader while the election's leader writes. Measures from {@code
 * kill -9} to the acknowledgement of the first write that started after it, and counts the
 * leaderships that are lost meanwhile.
 *
 * <p>On two processors, the Raft leader's connections closed after 10 to 15 ms. A successor was
 * elected after 45 to 65 ms, and ready after 75 to 95 ms. Curator retries with {@code
 * ExponentialBackoffRetry(100, 10)}, and jetcd with its default.
 */
public final class CoordinatorCrashBenchmark implements Workload {
  private static final String LOST = "leaderships lost";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /**
   * How long the leader writes before the crash, and how long the new coordinator leader serves
   * before the old one restarts.
   */
  private static final long WRITES_MILLIS = 1_000;

  /** The wait after the restarted server has caught up. */
  private static final long SETTLE_MILLIS = 3_000;

  @Override
  public long estimateMillis(ComparedSystem system, int runs) {
    return runs * (2 * WRITES_MILLIS + SETTLE_MILLIS + 2_500);
  }

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    Figure lost = measured.beside(LOST, "leaderships");
    for (int i = 0; i < times; i++) {
      Candidates.Leader leader = deployment.candidates().awaitLeader(0);
      long startNanos = System.nanoTime();
      startWriting(leader, startNanos);
      if (awaitFirstWrite(deployment.candidates(), leader, startNanos).isEmpty()) {
        throw new IllegalStateException(
            "no write was acknowledged for " + TIMEOUT.toSeconds() + " s, and nothing was killed");
      }
      Thread.sleep(WRITES_MILLIS);
      int server = deployment.awaitLeadingServer();
      ServerCrash crash = deployment.crashServer(server);
      leader.candidate().child().say("first " + crash.afterNanos());
      Optional<Long> first = awaitFirstWrite(deployment.candidates(), leader, crash.afterNanos());
      first.ifPresentOrElse(at -> measured.addNanos(at - crash.beforeNanos()), measured::addNever);
      long until = first.orElseGet(System::nanoTime);
      lost.add(wasLostBy(leader, deployment.candidates(), until) ? 1 : 0);
      Thread.sleep(WRITES_MILLIS);
      deployment.candidates().active().forEach(c -> c.child().say("rest"));
      deployment.restartServer(server);
      Thread.sleep(SETTLE_MILLIS);
    }
  }

  private static void startWriting(Candidates.Leader leader, long afterNanos) {
    leader.candidate().child().say("begin");
    leader.candidate().child().say("first " + afterNanos);
  }

  /**
   * Returns when the first write that started after {@code afterNanos} was acknowledged, or empty
   * on a timeout. A candidate that is elected meanwhile is told to write too.
   */
  private static Optional<Long> awaitFirstWrite(
      Candidates candidates, Candidates.Leader leader, long afterNanos)
      throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    Candidates.Leader newest = leader;
    while (System.nanoTime() < deadline) {
      Optional<Long> first = findFirstWrite(candidates, afterNanos);
      if (first.isPresent()) {
        return first;
      }
      Optional<Candidates.Leader> next = candidates.findLeader(newest.token());
      next.ifPresent(it -> startWriting(it, afterNanos));
      newest = next.orElse(newest);
      Thread.sleep(1);
    }
    return Optional.empty();
  }

  private static Optional<Long> findFirstWrite(Candidates candidates, long afterNanos) {
    return candidates.active().stream()
        .flatMap(c -> c.lines().stream())
        .filter(CandidateProcess.event("first").and(line -> line.token() >= afterNanos))
        .map(CandidateProcess.Line::nanos)
        .min(Long::compare);
  }

  /** Whether that leadership ended, or another started, by {@code untilNanos}. */
  private static boolean wasLostBy(
      Candidates.Leader leader, Candidates candidates, long untilNanos) {
    boolean stopped =
        leader
            .candidate()
            .find(CandidateProcess.event("stop", leader.token()))
            .filter(line -> line.nanos() <= untilNanos)
            .isPresent();
    return stopped
        || candidates
            .findLeader(leader.token())
            .filter(next -> next.electedNanos() <= untilNanos)
            .isPresent();
  }
}

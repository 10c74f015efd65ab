package dev.incumbent.lab.bench.failover;

import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.ServerCrash;
import dev.incumbent.lab.bench.driver.Workload;
import java.time.Duration;
import java.util.Optional;

/**
 * Crashes of the coordinator's own leader while the election's leader writes: from {@code kill -9}
 * to the next acknowledged write that began after it. Beside it, the leaderships lost meanwhile.
 */
public final class CoordinatorCrashBenchmark implements Workload {
  private static final String LOST = "leaderships lost";
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** For so long it writes before, and the next coordinator leads before the dead one returns. */
  private static final long WRITES_MILLIS = 1_000;

  /** After the server has caught up. */
  private static final long SETTLE_MILLIS = 3_000;

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    Figure lost = measured.beside(LOST, "leaderships");
    for (int i = 0; i < times; i++) {
      Candidates.Leader leader = deployment.electorate().awaitLeader(0);
      long began = System.nanoTime();
      begin(leader, began);
      if (findFirst(deployment.electorate(), leader, began).isEmpty()) {
        throw new IllegalStateException(
            "no write was acknowledged for " + PATIENCE.toSeconds() + " s, and nothing was killed");
      }
      Thread.sleep(WRITES_MILLIS);
      int server = deployment.awaitLeadingServer();
      ServerCrash crash = deployment.crashServer(server);
      leader.candidate().child().say("first " + crash.afterNanos());
      Optional<Long> first = findFirst(deployment.electorate(), leader, crash.afterNanos());
      first.ifPresentOrElse(at -> measured.addNanos(at - crash.beforeNanos()), measured::addNever);
      long until = first.orElseGet(System::nanoTime);
      lost.add(lostBy(leader, deployment.electorate(), until) ? 1 : 0);
      Thread.sleep(WRITES_MILLIS);
      deployment.electorate().seated().forEach(c -> c.child().say("rest"));
      deployment.restartServer(server);
      Thread.sleep(SETTLE_MILLIS);
    }
  }

  private static void begin(Candidates.Leader leader, long afterNanos) {
    leader.candidate().child().say("begin");
    leader.candidate().child().say("first " + afterNanos);
  }

  /**
   * When the first write was acknowledged that began after that; empty if none was in time. Whoever
   * leads meanwhile is told to write, too.
   */
  private static Optional<Long> findFirst(
      Candidates candidates, Candidates.Leader leader, long afterNanos)
      throws InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    Candidates.Leader newest = leader;
    while (System.nanoTime() < deadline) {
      Optional<Long> first = findFirst(candidates, afterNanos);
      if (first.isPresent()) {
        return first;
      }
      Optional<Candidates.Leader> next = candidates.findLeader(newest.token());
      next.ifPresent(it -> begin(it, afterNanos));
      newest = next.orElse(newest);
      Thread.sleep(1);
    }
    return Optional.empty();
  }

  private static Optional<Long> findFirst(Candidates candidates, long afterNanos) {
    return candidates.seated().stream()
        .flatMap(c -> c.lines().stream())
        .filter(CandidateProcess.word("first").and(line -> line.token() >= afterNanos))
        .map(CandidateProcess.Line::nanos)
        .min(Long::compare);
  }

  /** Whether that leadership ended, or another began, until then. */
  private static boolean lostBy(Candidates.Leader leader, Candidates candidates, long untilNanos) {
    boolean stopped =
        leader
            .candidate()
            .find(CandidateProcess.word("stop", leader.token()))
            .filter(line -> line.nanos() <= untilNanos)
            .isPresent();
    return stopped
        || candidates
            .findLeader(leader.token())
            .filter(next -> next.electedNanos() <= untilNanos)
            .isPresent();
  }
}

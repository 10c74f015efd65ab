package dev.incumbent.lab.bench.failover;

import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.driver.Workload;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;

/**
 * Injects a fault into the coordinator's own leader while the election's leader writes. Measures
 * from the fault to the acknowledgement of the first write that started after it, and counts the
 * leaderships that are lost until the server has recovered. A write that waited for a slow disk
 * does not count.
 *
 * <p>On two processors, a killed Raft leader's connections closed after 10 to 15 ms. A successor
 * was elected after 45 to 65 ms, and ready after 75 to 95 ms. Curator retries with {@code
 * ExponentialBackoffRetry(100, 10)}, and jetcd with its default.
 */
public record CoordinatorFaultBenchmark(ServerFault fault) implements Workload {
  private static final String LOST = "leaderships lost";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /**
   * How long the leader writes before the fault, and how long the new coordinator leader serves
   * before the old one is healed.
   */
  private static final long WRITES_MILLIS = 1_000;

  /** The wait after the healed server has caught up. */
  private static final long SETTLE_MILLIS = 3_000;

  /** Each slow disk gets new servers, because Incumbent backs off from repeated transfers. */
  @Override
  public int rounds() {
    return fault == ServerFault.SLOW_DISK ? Integer.MAX_VALUE : Workload.super.rounds();
  }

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
            "no write was acknowledged for " + TIMEOUT.toSeconds() + " s, before any fault");
      }
      Thread.sleep(WRITES_MILLIS);
      int server = deployment.awaitLeadingServer();
      ServerFault.Active active = fault.inject(deployment, server);
      leader.candidate().child().say("first " + active.afterNanos());
      Optional<Long> first = awaitFirstWrite(deployment.candidates(), leader, active.afterNanos());
      first.ifPresentOrElse(at -> measured.addNanos(at - active.beforeNanos()), measured::addNever);
      Thread.sleep(WRITES_MILLIS);
      deployment.candidates().active().forEach(c -> c.child().say("rest"));
      active.healing().heal();
      Thread.sleep(SETTLE_MILLIS);
      lost.add(wasLost(leader, deployment.candidates()) ? 1 : 0);
    }
  }

  private static void startWriting(Candidates.Leader leader, long afterNanos) {
    leader.candidate().child().say("begin");
    leader.candidate().child().say("first " + afterNanos);
  }

  /**
   * Returns when the first timely write that started after {@code afterNanos} was acknowledged, or
   * empty on a timeout. A candidate that is elected meanwhile is told to write too.
   */
  private Optional<Long> awaitFirstWrite(
      Candidates candidates, Candidates.Leader leader, long afterNanos)
      throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    Candidates.Leader newest = leader;
    long fromNanos = afterNanos;
    while (System.nanoTime() < deadline) {
      Optional<CandidateProcess.Line> first = findFirstWrite(candidates, fromNanos);
      if (first.isPresent()) {
        long startNanos = first.get().token();
        if (fault.isTimely(Duration.ofNanos(first.get().nanos() - startNanos))) {
          return Optional.of(first.get().nanos());
        }
        fromNanos = startNanos + 1;
        newest.candidate().child().say("first " + fromNanos);
      }
      Optional<Candidates.Leader> next = candidates.findLeader(newest.token());
      if (next.isPresent()) {
        newest = next.get();
        startWriting(newest, fromNanos);
      }
      Thread.sleep(1);
    }
    return Optional.empty();
  }

  private static Optional<CandidateProcess.Line> findFirstWrite(
      Candidates candidates, long afterNanos) {
    return candidates.active().stream()
        .flatMap(c -> c.lines().stream())
        .filter(CandidateProcess.event("first").and(line -> line.token() >= afterNanos))
        .min(Comparator.comparingLong(CandidateProcess.Line::nanos));
  }

  /** Whether that leadership has ended, or another has started. */
  private static boolean wasLost(Candidates.Leader leader, Candidates candidates) {
    return leader.candidate().find(CandidateProcess.event("stop", leader.token())).isPresent()
        || candidates.findLeader(leader.token()).isPresent();
  }
}

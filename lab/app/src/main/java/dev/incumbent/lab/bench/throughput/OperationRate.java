package dev.incumbent.lab.bench.throughput;

import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.driver.RateWorkload;
import java.time.Duration;

/**
 * What clients in the leader's process do a second, each one thing after the other.
 *
 * @param order the word that tells the process what to do
 */
public record OperationRate(String order, int clients) implements RateWorkload {
  public static final long RUN_MILLIS = 2_000;
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    Candidates.Leader leader = deployment.electorate().awaitLeader(0);
    for (int i = 0; i < times; i++) {
      CandidateProcess.Line line = tell(leader.candidate(), order, clients);
      measured.add(line.token() * 1e9 / line.nanos());
    }
  }

  /** Tells the leader's process to do that for a run's time; what it says that it did. */
  public static CandidateProcess.Line tell(CandidateProcess candidate, String order, int clients)
      throws InterruptedException {
    int before = did(candidate);
    candidate.child().say(order + " " + clients + " " + RUN_MILLIS);
    return await(candidate, before);
  }

  private static int did(CandidateProcess candidate) {
    return (int) candidate.lines().stream().filter(CandidateProcess.word("did")).count();
  }

  private static CandidateProcess.Line await(CandidateProcess candidate, int before)
      throws InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (did(candidate) == before) {
      candidate
          .find(CandidateProcess.word("failed"))
          .ifPresent(
              failed -> {
                throw new IllegalStateException(
                    candidate.process() + " failed: " + String.join(" ", failed.rest()));
              });
      if (System.nanoTime() > deadline || !candidate.child().isAlive()) {
        throw new IllegalStateException(
            candidate.process() + " did not do what it was told: it leads no more, or that failed");
      }
      Thread.sleep(10);
    }
    return candidate.find(CandidateProcess.word("did")).orElseThrow();
  }
}

package dev.incumbent.lab.bench.throughput;

import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.WorkerProgram;
import dev.incumbent.lab.bench.driver.RateWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Measures the renewals that a coordinator acknowledges per second. Each of many sessions is
 * renewed again as soon as its previous renewal is acknowledged.
 *
 * @param sessions the number of sessions per process
 * @param ttlMillis each session's TTL, if the system lets a client choose it
 */
public record RenewalsBenchmark(int processes, int sessions, long ttlMillis)
    implements RateWorkload {
  private static final long RUN_MILLIS = 2_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final long POLL_MILLIS = 5;

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    List<CandidateProcess> workers =
        IntStream.rangeClosed(1, processes)
            .mapToObj(i -> deployment.workers().get(WorkerProgram.RENEWALS, "renewing-" + i))
            .toList();
    open(workers);
    for (int i = 0; i < times; i++) {
      measured.add(measureRate(workers));
    }
  }

  private void open(List<CandidateProcess> workers) throws InterruptedException {
    for (CandidateProcess candidate : workers) {
      if (candidate.find(CandidateProcess.event("opened")).isEmpty()) {
        candidate.child().say("open " + sessions + " " + ttlMillis);
      }
    }
    for (CandidateProcess candidate : workers) {
      var unused = awaitNext(candidate, "opened", 0);
    }
  }

  /**
   * All processes count concurrently, each for the same duration from when it receives the command.
   */
  private static double measureRate(List<CandidateProcess> workers) throws InterruptedException {
    List<Integer> previousCounts = new ArrayList<>();
    for (CandidateProcess candidate : workers) {
      previousCounts.add(count(candidate, "did"));
      candidate.child().say("count " + RUN_MILLIS);
    }
    double rate = 0;
    for (int i = 0; i < workers.size(); i++) {
      CandidateProcess.Line line = awaitNext(workers.get(i), "did", previousCounts.get(i));
      rate += line.token() * 1e9 / line.nanos();
    }
    return rate;
  }

  private static CandidateProcess.Line awaitNext(
      CandidateProcess candidate, String event, int previousCounts) throws InterruptedException {
    long startNanos = System.nanoTime();
    while (count(candidate, event) == previousCounts) {
      if (System.nanoTime() - startNanos > TIMEOUT.toNanos() || !candidate.child().isAlive()) {
        throw new IllegalStateException(
            candidate.process()
                + " did not say "
                + event
                + " within "
                + TIMEOUT.toSeconds()
                + " s");
      }
      Thread.sleep(POLL_MILLIS);
    }
    return candidate.find(CandidateProcess.event(event)).orElseThrow();
  }

  private static int count(CandidateProcess candidate, String event) {
    return (int) candidate.lines().stream().filter(CandidateProcess.event(event)).count();
  }
}

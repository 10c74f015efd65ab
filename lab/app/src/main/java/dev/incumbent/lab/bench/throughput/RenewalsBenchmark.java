package dev.incumbent.lab.bench.throughput;

import dev.incumbent.lab.CandidateProcess;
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
 * @param ttlMillis each session's TTL, if the system lets a client choose it. It must outlast the
 *     other systems' slices, during which no session is renewed.
 */
public record RenewalsBenchmark(int processes, int sessions, long ttlMillis)
    implements RateWorkload {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final long POLL_MILLIS = 5;

  @Override
  public long sliceMillis() {
    return RUN_MILLIS;
  }

  @Override
  public List<CandidateProcess> awaitClients(Deployment deployment) throws InterruptedException {
    List<CandidateProcess> workers =
        IntStream.rangeClosed(1, processes)
            .mapToObj(i -> deployment.workers().get(WorkerProgram.RENEWALS, "renewing-" + i))
            .toList();
    open(workers);
    return workers;
  }

  private void open(List<CandidateProcess> workers) throws InterruptedException {
    for (CandidateProcess candidate : workers) {
      if (candidate.find(CandidateProcess.event("opened")).isEmpty()) {
        candidate.child().say("open " + sessions + " " + ttlMillis);
      }
    }
    for (CandidateProcess candidate : workers) {
      var _ = awaitNext(candidate, "opened", 0);
    }
  }

  /**
   * All processes count concurrently, each for the same duration from when it receives the command.
   */
  @Override
  public Completed runSlice(List<CandidateProcess> workers, long millis)
      throws InterruptedException {
    List<Integer> previousCounts = new ArrayList<>();
    for (CandidateProcess candidate : workers) {
      previousCounts.add(count(candidate, "did"));
      candidate.child().say("count " + millis);
    }
    long renewals = 0;
    long nanos = 0;
    for (int i = 0; i < workers.size(); i++) {
      CandidateProcess.Line line = awaitNext(workers.get(i), "did", previousCounts.get(i));
      renewals += line.token();
      nanos = Math.max(nanos, line.nanos());
    }
    return new Completed(renewals, nanos);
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

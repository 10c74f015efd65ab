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
 * Renewals that a coordinator acknowledges a second: of many sessions, each renewed again as soon
 * as its last renewal was acknowledged.
 *
 * @param sessions a process
 * @param ttlMillis of each, where sessions may have any
 */
public record RenewalsBenchmark(int processes, int sessions, long ttlMillis)
    implements RateWorkload {
  private static final long RUN_MILLIS = 2_000;
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final long LOOK_MILLIS = 5;

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    List<CandidateProcess> workers =
        IntStream.rangeClosed(1, processes)
            .mapToObj(i -> deployment.workers().get(WorkerProgram.RENEWALS, "renewing-" + i))
            .toList();
    open(workers);
    for (int i = 0; i < times; i++) {
      measured.add(count(workers));
    }
  }

  private void open(List<CandidateProcess> workers) throws InterruptedException {
    for (CandidateProcess candidate : workers) {
      if (candidate.find(CandidateProcess.word("opened")).isEmpty()) {
        candidate.child().say("open " + sessions + " " + ttlMillis);
      }
    }
    for (CandidateProcess candidate : workers) {
      var unused = await(candidate, "opened", 0);
    }
  }

  /** All at the same time: each process counts for as long, from when it is told. */
  private static double count(List<CandidateProcess> workers) throws InterruptedException {
    List<Integer> before = new ArrayList<>();
    for (CandidateProcess candidate : workers) {
      before.add(count(candidate, "did"));
      candidate.child().say("count " + RUN_MILLIS);
    }
    double rate = 0;
    for (int i = 0; i < workers.size(); i++) {
      CandidateProcess.Line line = await(workers.get(i), "did", before.get(i));
      rate += line.token() * 1e9 / line.nanos();
    }
    return rate;
  }

  private static CandidateProcess.Line await(CandidateProcess candidate, String word, int before)
      throws InterruptedException {
    long begun = System.nanoTime();
    while (count(candidate, word) == before) {
      if (System.nanoTime() - begun > PATIENCE.toNanos() || !candidate.child().isAlive()) {
        throw new IllegalStateException(
            candidate.process()
                + " did not say "
                + word
                + " within "
                + PATIENCE.toSeconds()
                + " s");
      }
      Thread.sleep(LOOK_MILLIS);
    }
    return candidate.find(CandidateProcess.word(word)).orElseThrow();
  }

  private static int count(CandidateProcess candidate, String word) {
    return (int) candidate.lines().stream().filter(CandidateProcess.word(word)).count();
  }
}

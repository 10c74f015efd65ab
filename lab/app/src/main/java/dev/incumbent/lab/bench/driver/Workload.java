package dev.incumbent.lab.bench.driver;

import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import java.util.List;

/** A procedure that runs on a full {@link Deployment} of servers and candidates. */
public interface Workload extends BenchmarkProcedure {
  /** Long enough for the processes to finish starting. */
  long SETTLE_MILLIS = 3_000;

  /**
   * Runs the workload that many times, on processes that have settled.
   *
   * @param measured receives one measurement per run
   */
  void run(Deployment deployment, int times, Figure measured) throws InterruptedException;

  /** Roughly how long that many runs take on an idle machine. */
  long estimateMillis(ComparedSystem system, int runs);

  @Override
  default long estimateRoundMillis(ComparedSystem system, int runs) {
    return START_MILLIS + SETTLE_MILLIS + estimateMillis(system, runs);
  }

  @Override
  default List<String> measureRound(BenchmarkRun run) throws InterruptedException {
    try (Deployment deployment = run.system().open(run.directory())) {
      run.registerCleanup().accept(deployment::close);
      Thread.sleep(SETTLE_MILLIS);
      run(deployment, run.warmUpRuns(), Figure.in("uncounted"));
      run(deployment, run.runs(), run.figure());
      return deployment.stopAndCheck();
    }
  }
}

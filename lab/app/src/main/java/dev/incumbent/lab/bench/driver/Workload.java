package dev.incumbent.lab.bench.driver;

import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.Deployment;
import java.util.List;

/** What is done to a side's servers and candidates, and what of it is measured. */
public interface Workload extends BenchmarkProcedure {
  /** Until start-up's work is over. */
  long SETTLE_MILLIS = 3_000;

  /**
   * Does it so many times, on processes that have settled.
   *
   * @param measured is added a measurement for each time
   */
  void run(Deployment deployment, int times, Figure measured) throws InterruptedException;

  default void warmUp(Deployment deployment, BenchmarkRun run) throws InterruptedException {
    run(deployment, run.uncounted(), Figure.in("uncounted"));
  }

  @Override
  default List<String> take(BenchmarkRun run) throws InterruptedException {
    try (Deployment deployment = run.side().open(run.folder())) {
      run.opened().accept(deployment::close);
      Thread.sleep(SETTLE_MILLIS);
      warmUp(deployment, run);
      run(deployment, run.runs(), run.figure());
      return deployment.endAndJudge();
    }
  }
}

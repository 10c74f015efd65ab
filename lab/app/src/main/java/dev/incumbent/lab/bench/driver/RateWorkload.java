package dev.incumbent.lab.bench.driver;

import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.Deployment;
import java.util.ArrayList;
import java.util.List;

/**
 * A workload that measures a rate in runs of two seconds. Every system warms up by the same rule,
 * however many runs are counted, because each compiles its code at its own pace.
 */
public interface RateWorkload extends Workload {
  int MIN_WARM_UP_RUNS = 10;
  int MAX_WARM_UP_RUNS = 30;
  int WINDOW_RUNS = 3;
  double STEADY_GAIN = 1.05;

  @Override
  default void warmUp(Deployment deployment, BenchmarkRun run) throws InterruptedException {
    List<Double> rates = new ArrayList<>();
    while (!isWarm(rates)) {
      Figure rate = Figure.in("uncounted");
      run(deployment, 1, rate);
      rates.add(rate.median());
    }
    run.figure().beside("cold", run.figure().unit()).add(rates.get(0));
    run.figure().beside("warm-up", "runs").add(rates.size());
  }

  /** Whether the last runs were no faster than those before them, or the limit is reached. */
  static boolean isWarm(List<Double> rates) {
    int count = rates.size();
    return count >= MAX_WARM_UP_RUNS
        || (count >= MIN_WARM_UP_RUNS
            && window(rates, count) <= STEADY_GAIN * window(rates, count - WINDOW_RUNS));
  }

  private static double window(List<Double> rates, int end) {
    return rates.subList(end - WINDOW_RUNS, end).stream().mapToDouble(it -> it).sum();
  }
}

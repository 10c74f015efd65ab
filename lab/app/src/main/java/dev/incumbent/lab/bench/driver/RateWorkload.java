package dev.incumbent.lab.bench.driver;

import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import java.time.Duration;
import java.util.List;

/** A workload whose clients work in slices, and are idle between them. */
public interface RateWorkload extends Workload {
  /** The length of a run outside the measured slices, such as in the warm-up. */
  long RUN_MILLIS = 2_000;

  /** On two processors, the optimizing compiler is busy for more than a minute of load. */
  Duration DEFAULT_WARM_UP = Duration.ofSeconds(90);

  /** The operations that were acknowledged in a slice, and its length. */
  record Completed(long operations, long nanos) {
    double perSecond() {
      return operations * 1e9 / nanos;
    }
  }

  /** The length of a measured slice: short, but many times an operation's latency. */
  long sliceMillis();

  /** Returns the processes that generate the load, when they are ready. */
  List<CandidateProcess> awaitClients(Deployment deployment) throws InterruptedException;

  Completed runSlice(List<CandidateProcess> processes, long millis) throws InterruptedException;

  @Override
  default long estimateMillis(ComparedSystem system, int runs) {
    return runs * sliceMillis();
  }

  @Override
  default void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    List<CandidateProcess> clients = awaitClients(deployment);
    for (int i = 0; i < times; i++) {
      measured.add(runSlice(clients, RUN_MILLIS).perSecond());
    }
  }
}

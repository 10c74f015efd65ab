package dev.incumbent.lab.bench.scale;

import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.WorkerProgram;
import dev.incumbent.lab.bench.driver.Workload;
import java.util.Optional;

/**
 * Measures from one process's first campaign until it leads the last of many elections.
 *
 * @param elections the number of elections, which have no other candidate
 */
public record MassAcquireBenchmark(int elections) implements Workload {
  private static final String NAME = "crowd";

  @Override
  public long estimateMillis(ComparedSystem system, int runs) {
    // A millisecond to win an election and one to leave it. ZooKeeper takes longer.
    return 2L * runs * elections;
  }

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    for (int i = 0; i < times; i++) {
      CandidateProcess candidate = deployment.workers().get(WorkerProgram.MASS, NAME);
      try (ManyElections manyElections = ManyElections.of(deployment, elections)) {
        manyElections.campaign(candidate);
        long startNanos = manyElections.require(candidate, "begun");
        Optional<Long> allLedNanos = manyElections.await(candidate, "all");
        if (allLedNanos.isPresent()) {
          measured.addNanos(allLedNanos.get() - startNanos);
          manyElections.leave(candidate);
        } else {
          measured.addNever();
          manyElections.killed(candidate, NAME, ManyElections.kill(candidate));
        }
        manyElections.check();
      }
    }
  }
}

package dev.incumbent.lab.bench.scale;

import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.WorkerProgram;
import dev.incumbent.lab.bench.driver.Workload;
import java.util.Optional;

/**
 * One process leads many elections and is killed: from {@code kill -9} until another, which waited
 * in all of them, leads the last.
 *
 * @param elections that both stand in
 */
public record MassFailoverBenchmark(int elections) implements Workload {
  private static final String HOLDER = "holder";
  private static final String STANDBY = "standby";

  /** Until both stand, and everything is quiet again. */
  private static final long SETTLE_MILLIS = 3_000;

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    for (int i = 0; i < times; i++) {
      CandidateProcess holder = deployment.workers().get(WorkerProgram.MASS, HOLDER);
      CandidateProcess standby = deployment.workers().get(WorkerProgram.MASS, STANDBY);
      try (ManyElections manyElections = ManyElections.of(deployment, elections)) {
        boolean stand = stand(manyElections, holder, standby);
        long killed = ManyElections.kill(holder);
        Optional<Long> all = stand ? manyElections.await(standby, "all") : Optional.empty();
        if (all.isPresent()) {
          measured.addNanos(all.get() - killed);
          manyElections.leave(standby);
        } else {
          measured.addNever();
          manyElections.killed(standby, STANDBY, ManyElections.kill(standby));
        }
        manyElections.killed(holder, HOLDER, killed);
        manyElections.judge();
      }
    }
  }

  /** Lets one lead all and the other wait in all; whether both did within the limit. */
  private static boolean stand(
      ManyElections elections, CandidateProcess holder, CandidateProcess standby)
      throws InterruptedException {
    elections.campaign(holder);
    if (elections.await(holder, "all").isEmpty()) {
      return false;
    }
    elections.campaign(standby);
    standby.child().say("await");
    boolean stand = elections.await(standby, "standing").isPresent();
    Thread.sleep(SETTLE_MILLIS);
    return stand;
  }
}

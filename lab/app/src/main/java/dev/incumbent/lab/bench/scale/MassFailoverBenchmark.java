package dev.incumbent.lab.bench.scale;

import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.WorkerProgram;
import dev.incumbent.lab.bench.driver.Workload;
import java.util.Optional;

/**
 * Kills a process that leads many elections. Measures from {@code kill -9} until a standby, which
 * waited in all of them, leads the last.
 *
 * @param elections the number of elections in which both campaign
 */
public record MassFailoverBenchmark(int elections) implements Workload {
  private static final String HOLDER = "holder";
  private static final String STANDBY = "standby";

  /** Long enough for the machine to be idle again after both have campaigned. */
  private static final long SETTLE_MILLIS = 3_000;

  @Override
  public long estimateMillis(ComparedSystem system, int runs) {
    // Three milliseconds per election, to campaign twice and to leave.
    return runs * (3L * elections + SETTLE_MILLIS + system.failoverMillis());
  }

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    for (int i = 0; i < times; i++) {
      CandidateProcess holder = deployment.workers().get(WorkerProgram.MASS, HOLDER);
      CandidateProcess standby = deployment.workers().get(WorkerProgram.MASS, STANDBY);
      try (ManyElections manyElections = ManyElections.of(deployment, elections)) {
        boolean ready = prepare(manyElections, holder, standby);
        long killed = ManyElections.kill(holder);
        Optional<Long> allLedNanos = ready ? manyElections.await(standby, "all") : Optional.empty();
        if (allLedNanos.isPresent()) {
          measured.addNanos(allLedNanos.get() - killed);
          manyElections.leave(standby);
        } else {
          measured.addNever();
          manyElections.killed(standby, STANDBY, ManyElections.kill(standby));
        }
        manyElections.killed(holder, HOLDER, killed);
        manyElections.check();
      }
    }
  }

  /**
   * Makes the holder lead all elections and the standby wait in all. Returns false on a timeout.
   */
  private static boolean prepare(
      ManyElections elections, CandidateProcess holder, CandidateProcess standby)
      throws InterruptedException {
    elections.campaign(holder);
    if (elections.await(holder, "all").isEmpty()) {
      return false;
    }
    elections.campaign(standby);
    standby.child().say("await");
    boolean ready = elections.await(standby, "standing").isPresent();
    Thread.sleep(SETTLE_MILLIS);
    return ready;
  }
}

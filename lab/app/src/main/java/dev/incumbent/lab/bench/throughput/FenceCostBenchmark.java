package dev.incumbent.lab.bench.throughput;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.driver.Workload;
import dev.incumbent.lab.faults.machine.Postgres;

/**
 * Small transactions of the leader's, with and without the JDBC fence, batch by batch in one
 * process on one connection: what the fenced ones take more, in percent of what the others take.
 */
public final class FenceCostBenchmark implements Workload {
  private static final String FLOOR = "an empty statement in its place";
  private static final String TRIGGER = "a protected table's trigger, on top of the fence";

  @Override
  public ComparedSystem ours() {
    Postgres.missing()
        .ifPresent(
            why -> {
              throw CommandFailedException.badInput("benchmark 'fence-cost' is refused: " + why);
            });
    return new FencedSystem();
  }

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    Candidates.Leader leader = deployment.electorate().awaitLeader(0);
    for (int i = 0; i < times; i++) {
      CandidateProcess.Line line = OperationRate.tell(leader.candidate(), "fence", 1);
      measured.add(percentMore(line, line.nanos()));
      measured
          .beside(FLOOR, measured.unit())
          .add(percentMore(line, Long.parseLong(line.rest().get(2))));
      measured
          .beside(TRIGGER, measured.unit())
          .add(
              percentMore(line, Long.parseLong(line.rest().get(3)))
                  - percentMore(line, line.nanos()));
    }
  }

  private static double percentMore(CandidateProcess.Line did, long nanos) {
    return (nanos - plainNanos(did)) * 100.0 / plainNanos(did);
  }

  /** The first number that the process says: what a transaction without the fence took. */
  static long plainNanos(CandidateProcess.Line did) {
    return did.token();
  }
}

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
 * Measures the overhead of the JDBC fence on a small transaction, in percent of the unfenced time.
 * The leader alternates batches with and without the fence, in one process and on one connection.
 * It also measures what {@code FencedDataSource} adds to the CPU time of a large read.
 *
 * <p>{@code fence-cost} alternates 20 plain one-row transactions, 20 fenced ones, 20 with an extra
 * {@code SELECT 1} and 20 fenced ones on a protected table, on one connection. The trigger's cost
 * is the difference between the two fenced kinds, as a share of a plain transaction. The faster the
 * disk syncs, the larger each share. It then alternates ten transactions that each read 1,000 rows
 * of ten columns from HikariCP, ten from a {@code FencedDataSource} around it, and ten as the
 * leader, and compares the calling thread's CPU time.
 */
public final class FenceCostBenchmark implements Workload {
  private static final String FLOOR = "an empty statement in its place";
  private static final String TRIGGER = "a protected table's trigger, on top of the fence";
  private static final String READS = "client CPU added to reading 1,000 rows, ";

  @Override
  public ComparedSystem incumbent() {
    Postgres.missing()
        .ifPresent(reason -> {
          throw CommandFailedException.badInput("benchmark 'fence-cost' is refused: " + reason);
        });
    return new FencedSystem();
  }

  @Override
  public long estimateMillis(ComparedSystem system, int runs) {
    return runs * OperationRate.RUN_MILLIS;
  }

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    Candidates.Leader leader = deployment.candidates().awaitLeader(0);
    for (int i = 0; i < times; i++) {
      CandidateProcess.Line line = OperationRate.runOnce(leader.candidate(), "fence", 1);
      measured.add(percentMore(line, line.nanos()));
      measured
          .beside(FLOOR, measured.unit())
          .add(percentMore(line, Long.parseLong(line.arguments().get(2))));
      measured
          .beside(TRIGGER, measured.unit())
          .add(
              percentMore(line, Long.parseLong(line.arguments().get(3)))
                  - percentMore(line, line.nanos()));
      measured.beside(READS + "no leadership", measured.unit()).add(percentMoreCpu(line, 5));
      measured.beside(READS + "as leader", measured.unit()).add(percentMoreCpu(line, 6));
    }
  }

  private static double percentMoreCpu(CandidateProcess.Line result, int argument) {
    long poolNanos = Long.parseLong(result.arguments().get(4));
    return (Long.parseLong(result.arguments().get(argument)) - poolNanos) * 100.0 / poolNanos;
  }

  private static double percentMore(CandidateProcess.Line result, long nanos) {
    return (nanos - FencedSystem.plainNanos(result)) * 100.0 / FencedSystem.plainNanos(result);
  }
}

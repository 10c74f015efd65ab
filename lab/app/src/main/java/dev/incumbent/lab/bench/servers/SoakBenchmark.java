package dev.incumbent.lab.bench.servers;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.deployment.BenchProcesses;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.driver.BenchmarkRun;
import dev.incumbent.lab.bench.driver.Workload;
import dev.incumbent.lab.bench.throughput.OperationRate;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Keeps the same processes at half load for a long time, and checks that the servers' resource
 * usage stays flat.
 *
 * <p>In each run, 64 clients write for two seconds, and acquire and release their own elections for
 * two seconds, with an equally long rest after each. The three servers' combined usage is sampled
 * after the run.
 */
public final class SoakBenchmark implements Workload {
  private static final int CLIENTS = 64;

  private final Path directory;
  private final LeakCheck leakCheck = new LeakCheck();

  public SoakBenchmark() {
    this(Path.of(""));
  }

  private SoakBenchmark(Path directory) {
    this.directory = directory;
  }

  /** One round, because a leak shows only in long-lived processes. */
  @Override
  public int rounds() {
    return 1;
  }

  @Override
  public List<String> measureRound(BenchmarkRun run) throws InterruptedException {
    SoakBenchmark soak = new SoakBenchmark(run.directory());
    List<String> violations = new ArrayList<>(soak.runOn(run));
    violations.addAll(soak.leakCheck.violations());
    return violations;
  }

  private List<String> runOn(BenchmarkRun run) throws InterruptedException {
    return Workload.super.measureRound(run);
  }

  @Override
  public long estimateMillis(ComparedSystem system, int runs) {
    return runs * 4L * OperationRate.RUN_MILLIS;
  }

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    Candidates.Leader leader = deployment.candidates().awaitLeader(0);
    List<ChildProcess> servers =
        IntStream.range(0, BenchProcesses.SERVERS).mapToObj(deployment::server).toList();
    for (int i = 0; i < times; i++) {
      for (String command : List.of("write", "cycle")) {
        var _ = OperationRate.runOnce(leader.candidate(), command, CLIENTS);
        Thread.sleep(OperationRate.RUN_MILLIS);
      }
      sample(ServerFootprint.of(servers, directory), measured);
    }
  }

  private void sample(ServerFootprint footprint, Figure measured) {
    leakCheck.add(footprint);
    measured.add(footprint.amount(ServerFootprint.Resource.MEMORY));
    for (ServerFootprint.Resource resource : ServerFootprint.Resource.values()) {
      if (resource != ServerFootprint.Resource.MEMORY) {
        measured.beside(resource.label(), resource.unit()).add(footprint.amount(resource));
      }
    }
  }
}

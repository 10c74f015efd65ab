package dev.incumbent.lab.bench.servers;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.OurSystem;
import dev.incumbent.lab.bench.driver.BenchmarkRun;
import dev.incumbent.lab.bench.driver.Workload;
import dev.incumbent.lab.bench.throughput.OperationRate;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Half load for long, on the same processes: what the servers take of the machine must stay flat.
 *
 * <p>In each run 64 clients write, and acquire and release elections of their own, two seconds
 * each, and rest as long after each. What three servers take together is looked at after it.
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

  /** One: what grows is seen on processes that stay. */
  @Override
  public int rounds() {
    return 1;
  }

  @Override
  public List<String> take(BenchmarkRun run) throws InterruptedException {
    SoakBenchmark soak = new SoakBenchmark(run.folder());
    List<String> wrong = new ArrayList<>(soak.runOn(run));
    wrong.addAll(soak.leakCheck.judge());
    return wrong;
  }

  private List<String> runOn(BenchmarkRun run) throws InterruptedException {
    return Workload.super.take(run);
  }

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    Candidates.Leader leader = deployment.electorate().awaitLeader(0);
    List<ChildProcess> servers =
        IntStream.range(0, OurSystem.SERVERS).mapToObj(deployment::server).toList();
    for (int i = 0; i < times; i++) {
      for (String order : List.of("write", "cycle")) {
        var unused = OperationRate.tell(leader.candidate(), order, CLIENTS);
        Thread.sleep(OperationRate.RUN_MILLIS);
      }
      look(ServerFootprint.of(servers, directory), measured);
    }
  }

  private void look(ServerFootprint footprint, Figure measured) {
    leakCheck.add(footprint);
    measured.add(footprint.amount(ServerFootprint.Of.MEMORY));
    for (ServerFootprint.Of what : ServerFootprint.Of.values()) {
      if (what != ServerFootprint.Of.MEMORY) {
        measured.beside(what.word(), what.unit()).add(footprint.amount(what));
      }
    }
  }
}

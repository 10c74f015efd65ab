package dev.incumbent.lab.bench.driver;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.bench.deployment.BenchProcesses;
import dev.incumbent.lab.bench.deployment.Deployment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures the rates of systems that all stay up, in {@link AlternatingSlices}.
 *
 * <p>Not thread-safe, except for {@link #close}.
 *
 * <p>{@code writes}, {@code cycles} and {@code renewals} keep all systems up, and connect each
 * client to its leading server. The systems warm up in turns of 2 s, for 90 s each ({@code
 * --warm-up}); the first turn is reported as {@code cold}. Then each works for one slice of 0.5 to
 * 2 s per round ({@code --runs}), and every second round runs in reverse order. Idle systems use
 * CPU too, so compare rates only within one run.
 *
 * <p>A ratio is the geometric mean of the rounds' ratios, with a 95 % confidence interval from
 * Student's t. That covers the noise within a run, but not the differences between two starts of a
 * JVM. In JSON, each of {@code pairedRatios} has {@code system}, {@code against}, {@code value},
 * {@code low} and {@code high}. A system is warm if its row {@code JIT compilers} is small beside
 * its {@code CPU}.
 *
 * <p>The row {@code incumbent} has the launcher's JVM options. If these change the compilers,
 * {@code incumbent-equal-compilers} has the JVM's defaults, as ZooKeeper and all clients do. {@code
 * --as-shipped} leaves it out.
 */
final class RateComparison implements AutoCloseable {
  private final RateWorkload workload;
  private final Consumer<String> progress;
  private final List<RunningSystem> systems = new CopyOnWriteArrayList<>();

  private interface Step<T> {
    T run() throws InterruptedException;
  }

  RateComparison(RateWorkload workload, Consumer<String> progress) {
    this.workload = workload;
    this.progress = progress;
  }

  /** Starts a system, whose figures and violations will be added to {@code result}. */
  void start(BenchmarkResult.Measured result, Path directory) throws InterruptedException {
    progress.accept("starting " + result.system().name());
    systems.add(
        new RunningSystem(result, attempt(result, () -> result.system().openAtLeader(directory))));
    Thread.sleep(Workload.SETTLE_MILLIS);
  }

  /** Gives each system the same warm-up, measures that many slices of each, and checks each. */
  AlternatingSlices run(Duration warmUp, int slices) throws InterruptedException {
    int warmUpRuns = (int) Math.ceil(warmUp.toMillis() / (double) RateWorkload.RUN_MILLIS);
    progress.accept("warming up each system for " + warmUp.toSeconds() + " s");
    for (int run = 0; run < warmUpRuns; run++) {
      for (RunningSystem system : systems) {
        double rate = system.work(RateWorkload.RUN_MILLIS).perSecond();
        if (run == 0) {
          system.report("cold", system.result.figure().unit(), rate);
        }
      }
    }
    progress.accept("measuring " + slices + " slices of " + workload.sliceMillis() + " ms each");
    for (RunningSystem system : systems) {
      system.report("warm-up", "runs", warmUpRuns);
      system.startCounting();
    }
    AlternatingSlices rates =
        AlternatingSlices.measure(systems.size(), slices, it -> systems.get(it).measure());
    for (RunningSystem system : systems) {
      system.reportUsage();
    }
    for (RunningSystem system : systems) {
      system.result.violations().addAll(attempt(system.result, system.deployment::stopAndCheck));
    }
    return rates;
  }

  private static <T> T attempt(BenchmarkResult.Measured result, Step<T> step)
      throws InterruptedException {
    try {
      return step.run();
    } catch (IllegalStateException e) {
      throw BenchmarkErrors.unfinished(result.system(), e);
    }
  }

  @Override
  public void close() {
    systems.forEach(system -> system.deployment.close());
  }

  /** A system's processes, and what they have consumed in its measured slices. */
  private final class RunningSystem {
    private final BenchmarkResult.Measured result;
    private final Deployment deployment;
    private final List<ChildProcess> servers;
    private long operations;
    private long sliceNanos;
    private long serverCpuNanos;
    private long clientCpuNanos;
    private long startNanos;
    private long startCpuNanos;
    private long startCompilerNanos;

    RunningSystem(BenchmarkResult.Measured result, Deployment deployment) {
      this.result = result;
      this.deployment = deployment;
      this.servers =
          IntStream.range(0, BenchProcesses.SERVERS).mapToObj(deployment::server).toList();
    }

    RateWorkload.Completed work(long millis) throws InterruptedException {
      return attempt(result, () -> workload.runSlice(workload.awaitClients(deployment), millis));
    }

    List<ChildProcess> clients() throws InterruptedException {
      return attempt(result, () -> workload.awaitClients(deployment)).stream()
          .map(CandidateProcess::child)
          .toList();
    }

    List<ChildProcess> processes() throws InterruptedException {
      List<ChildProcess> standbys =
          deployment.candidates().active().stream().map(CandidateProcess::child).toList();
      return Stream.of(servers, clients(), standbys).flatMap(List::stream).distinct().toList();
    }

    void startCounting() throws InterruptedException {
      startCompilerNanos = ProcessUsage.compilerNanos(processes());
      startCpuNanos = ProcessUsage.cpuNanos(processes());
      startNanos = System.nanoTime();
    }

    double measure() throws InterruptedException {
      List<ChildProcess> clients = clients();
      long serversBefore = ProcessUsage.cpuNanos(servers);
      long clientsBefore = ProcessUsage.cpuNanos(clients);
      RateWorkload.Completed completed = work(workload.sliceMillis());
      serverCpuNanos += ProcessUsage.cpuNanos(servers) - serversBefore;
      clientCpuNanos += ProcessUsage.cpuNanos(clients) - clientsBefore;
      operations += completed.operations();
      sliceNanos += completed.nanos();
      result.figure().add(completed.perSecond());
      return completed.perSecond();
    }

    void reportUsage() throws InterruptedException {
      long compilerNanos = ProcessUsage.compilerNanos(processes()) - startCompilerNanos;
      reportCpu("CPU", serverCpuNanos + clientCpuNanos);
      reportCpu("CPU of servers", serverCpuNanos);
      reportCpu("CPU of client", clientCpuNanos);
      reportCpu("JIT compilers", Math.max(0, compilerNanos));
      if (systems.size() > 1) {
        long idleCpuNanos =
            ProcessUsage.cpuNanos(processes()) - startCpuNanos - serverCpuNanos - clientCpuNanos;
        report(
            "between slices",
            "% of a CPU",
            100.0 * idleCpuNanos / (System.nanoTime() - startNanos - sliceNanos));
      }
      servers.forEach(it -> report("server memory", "MiB", ProcessUsage.residentMebibytes(it)));
    }

    void reportCpu(String name, long nanos) {
      report(name, "us/operation", nanos / 1e3 / Math.max(1, operations));
    }

    void report(String name, String unit, double value) {
      result.figure().beside(name, unit).add(value);
    }
  }
}

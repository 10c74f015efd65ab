package dev.incumbent.lab.bench.regions;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.Host;
import dev.incumbent.hosts.Lab;
import dev.incumbent.hosts.LabUnavailableException;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.driver.Benchmark;
import dev.incumbent.lab.bench.driver.BenchmarkErrors;
import dev.incumbent.lab.bench.driver.BenchmarkProcedure;
import dev.incumbent.lab.bench.driver.BenchmarkResult;
import dev.incumbent.lab.bench.driver.BenchmarkRun;
import dev.incumbent.lab.bench.driver.MachineDescription;
import dev.incumbent.lab.bench.driver.MeasuredUnit;
import dev.incumbent.lab.bench.driver.TimeEstimate;
import dev.incumbent.lab.bench.peers.PeerSystems;
import dev.incumbent.lab.faults.machine.HostTraffic;
import dev.incumbent.lab.faults.machine.LabRequirement;
import dev.incumbent.lab.faults.machine.PacketDelay;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * {@code bench regions}: the built-in cluster and etcd on the same three hosts at the same time,
 * over links that delay and lose packets. The first host is the primary region.
 *
 * <p>{@code ./incumbent bench regions} creates three network namespaces, so it requires root, and
 * also {@code etcd}, gcc and {@code libnetfilter-queue-dev}. Both systems run in them at the same
 * time, for about 13 minutes. It does not use {@code netem}, which some kernels lack. Instead
 * iptables drops 1 % of the packets in each direction, independently of each other, and a netfilter
 * queue holds each of the others for half of the round trip, ±2.5 ms. Packets can overtake each
 * other. TCP is the kernel's own.
 *
 * <p>One election has a candidate in each of the first two regions. Its leader writes 256 bytes at
 * a time, and one write is sampled every half second for {@code --duration} (10 min). Another
 * election has its leader in the third region, 110 ms from the Raft leader. Then the primary region
 * is cut off without a reset, and reconnected, {@code --runs} times (3). Before each cut, both the
 * Raft leader and the application's leader are moved back. Only the last return is left to the
 * preferred node, for up to a minute.
 */
public final class RegionsBenchmark {
  public static final String NAME = "regions";

  private static final Benchmark BENCHMARK =
      new Benchmark(
          NAME,
          "a write in the primary region; round trips of 70, 110 and 150 ms, up to 10 ms of jitter,"
              + " 1 % loss each way; we use fast failover, and a Raft election timeout of 500 ms to 1 s",
          MeasuredUnit.MILLIS,
          new Benchmark.Runs(3, 20, 0),
          new Losses(),
          Benchmark.PeerSettings.ETCD_ONLY);

  private static final int[][] ROUND_TRIP_MILLIS = {{0, 70, 110}, {70, 0, 150}, {110, 150, 0}};
  private static final Duration JITTER = Duration.ofMillis(5);
  private static final double LOSS = 0.01;

  private final Duration duration;
  private final int runs;
  private final Consumer<String> progress;
  private final List<RegionalSystem> systems = new ArrayList<>();

  private interface Step {
    void run(RegionalSystem system) throws Exception;
  }

  /** Only describes the runs, because both systems are measured at the same time. */
  private static final class Losses implements BenchmarkProcedure {
    @Override
    public long estimateRoundMillis(ComparedSystem system, int runs) {
      // The last return takes up to a minute.
      return 2 * START_MILLIS + runs * 35_000L + 60_000;
    }

    @Override
    public List<String> measureRound(BenchmarkRun run) {
      return List.of();
    }
  }

  public RegionsBenchmark(
      Optional<Duration> duration, Optional<Integer> runs, Consumer<String> progress) {
    this.duration = duration.orElse(Duration.ofMinutes(10));
    this.runs = BENCHMARK.requireRuns(runs.orElse(BENCHMARK.runs().byDefault()));
    this.progress = progress;
    if (this.duration.toMinutes() < 1 || this.duration.toSeconds() > 3_600) {
      throw CommandFailedException.badInput("--duration is out of range: expected 1m to 1h");
    }
  }

  public BenchmarkResult run(Map<String, String> environment) throws InterruptedException {
    var _ = PeerSystems.require(BENCHMARK, List.of("etcd"), environment, PeerSystems.jar());
    Optional<String> missing = LabRequirement.PACKET_QUEUE.missing();
    if (missing.isPresent()) {
      throw CommandFailedException.badInput("NO LAB: " + missing.get());
    }
    long lossesMillis =
        BENCHMARK.procedure().estimateRoundMillis(BENCHMARK.procedure().incumbent(), runs);
    progress.accept(TimeEstimate.text(duration.toMillis() + lossesMillis));
    try (Lab lab = Lab.openReachable();
        ChildProcesses children = new ChildProcesses(lab.registry().folder())) {
      Path directory = lab.registry().folder();
      MachineDescription machine = MachineDescription.now(directory);
      List<Host> hosts = Stream.of("primary", "secondary", "third").map(lab::host).toList();
      connect(hosts);
      try {
        systems.add(new RegionalSystem.BuiltIn(children, hosts, directory));
        systems.add(new RegionalSystem.Etcd(children, hosts, directory));
        measure(hosts);
      } finally {
        // Without the lab, the hosts' addresses would follow the machine's default route.
        systems.forEach(RegionalSystem::close);
      }
      return new BenchmarkResult(
          BENCHMARK, machine, systems.stream().map(RegionalSystem::result).toList());
    } catch (LabUnavailableException e) {
      throw CommandFailedException.badInput("NO LAB: " + e.getMessage());
    }
  }

  private static void connect(List<Host> hosts) {
    for (int from = 0; from < hosts.size(); from++) {
      for (int to = 0; to < hosts.size(); to++) {
        if (from != to) {
          Duration base = Duration.ofMillis(ROUND_TRIP_MILLIS[from][to]).minus(JITTER).dividedBy(2);
          PacketDelay.from(hosts.get(from), hosts.get(to), base, JITTER, LOSS);
        }
      }
    }
  }

  private void measure(List<Host> hosts) throws InterruptedException {
    runOnBoth("starting", RegionalSystem::start);
    runOnBoth("writing for " + duration.toSeconds() + " s", it -> it.observe(duration));
    for (int run = 1; run <= runs; run++) {
      boolean last = run == runs;
      runOnBoth("preparing loss " + run + " of " + runs, RegionalSystem::leadFromPrimary);
      long cutNanos = System.nanoTime();
      cutPrimary(hosts, true);
      runOnBoth("the primary region is cut off", it -> it.failOver(cutNanos));
      cutPrimary(hosts, false);
      runOnBoth("the primary region returns", it -> it.awaitReturn(last));
    }
  }

  private static void cutPrimary(List<Host> hosts, boolean cut) {
    for (Host other : hosts.subList(1, hosts.size())) {
      HostTraffic.cut(other, hosts.getFirst(), cut);
      HostTraffic.cut(hosts.getFirst(), other, cut);
    }
  }

  private void runOnBoth(String description, Step step) throws InterruptedException {
    progress.accept(description);
    ExecutorService threads = Executors.newFixedThreadPool(systems.size());
    List<Future<Boolean>> results = new ArrayList<>();
    for (RegionalSystem system : systems) {
      Callable<Boolean> task =
          () -> {
            step.run(system);
            return true;
          };
      results.add(threads.submit(task));
    }
    try {
      for (int i = 0; i < results.size(); i++) {
        try {
          var _ = results.get(i).get();
        } catch (ExecutionException e) {
          throw BenchmarkErrors.unfinished(
              systems.get(i).result().system(), new IllegalStateException(e.getMessage(), e));
        }
      }
    } finally {
      stop(threads);
    }
  }

  /** Waits without a limit, also if interrupted, because no request may outlive the lab. */
  private static void stop(ExecutorService threads) {
    boolean interrupted = false;
    while (!threads.isTerminated()) {
      threads.shutdownNow();
      try {
        var _ = threads.awaitTermination(1, TimeUnit.SECONDS);
      } catch (InterruptedException _) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}

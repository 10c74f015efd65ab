package dev.incumbent.lab.faults.fault;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.CpuTime;
import dev.incumbent.hosts.Host;
import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Pins processes to one CPU together with busy loops of higher priority, so that they get almost no
 * CPU time.
 */
record CpuStarvationFault(FaultTargets targets) implements Fault {
  private static final int CPU_HOGS = 4;

  /** More CPU time, in ticks of 10 ms, than a hog needs to start. */
  private static final int MIN_HOG_TICKS = 5;

  /** The victims must have waited for a CPU at least this many times as long as they ran. */
  private static final int MIN_WAIT_RATIO = 9;

  /** How long a busy machine may take to start the hogs. */
  private static final long HOG_START_TIMEOUT_NANOS = 10_000_000_000L;

  /** A hog exits after this much CPU time, even if nothing kills it. */
  private static final int HOG_CPU_LIMIT_SECONDS = 60;

  @Override
  public Layer layer() {
    return Layer.PROCESS;
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    List<LabProcess> victims = targets.choose(cluster, random);
    List<ChildProcess> processes = victims.stream().map(LabProcess::process).toList();
    String cpus = processes.getFirst().cpus();
    String cpu = cpus.split("[,-]", 2)[0];
    List<ChildProcess> hogs = new ArrayList<>();
    for (int i = 0; i < CPU_HOGS; i++) {
      hogs.add(startHog(cluster, victims.getFirst().host(), cpu));
    }
    awaitSpinning(hogs);
    processes.forEach(p -> p.runOn(cpu));
    return new Starved(
        victims,
        targets.affectedCandidates(cluster, victims),
        processes,
        hogs,
        cpus,
        timesOf(processes));
  }

  /** The victims do not starve until the hogs spin, so the measurement must not start earlier. */
  private static void awaitSpinning(List<ChildProcess> hogs) throws InterruptedException {
    long deadline = System.nanoTime() + HOG_START_TIMEOUT_NANOS;
    while (hogs.stream().anyMatch(p -> p.cpuTicks() < MIN_HOG_TICKS)
        && System.nanoTime() < deadline) {
      Thread.sleep(5);
    }
  }

  private static Map<String, CpuTime> timesOf(List<ChildProcess> processes) {
    Map<String, CpuTime> times = new TreeMap<>();
    processes.forEach(p -> times.putAll(p.cpuTimes()));
    return times;
  }

  private static ChildProcess startHog(LabCluster cluster, Host host, String cpu) {
    String loop = "ulimit -t " + HOG_CPU_LIMIT_SECONDS + "; while :; do :; done";
    List<String> command = List.of("taskset", "-c", cpu, "nice", "-n", "-10", "sh", "-c", loop);
    return cluster.startHelper(host, command);
  }

  /**
   * Returns evidence that the victims got at most a tenth of the CPU time they wanted; empty if
   * they got more. Their demand varies, because a starved Raft leader soon becomes an idle
   * follower.
   */
  static String evidence(CpuTime times) {
    return times.waitedNanos() > 0 && times.waitedNanos() >= MIN_WAIT_RATIO * times.ranNanos()
        ? String.format(
            "their threads waited %.1f s for a CPU and ran for %.1f s",
            times.waitedNanos() / 1e9, times.ranNanos() / 1e9)
        : "";
  }

  private record Starved(
      List<LabProcess> victims,
      List<String> affectedCandidates,
      List<ChildProcess> processes,
      List<ChildProcess> hogs,
      String cpus,
      Map<String, CpuTime> before)
      implements Injected {
    @Override
    public String target() {
      return victims.stream().map(LabProcess::toString).collect(Collectors.joining(", "));
    }

    @Override
    public String heal() throws InterruptedException {
      CpuTime times = CpuTime.since(before, timesOf(processes));
      for (ChildProcess hog : hogs) {
        hog.crash();
      }
      processes.forEach(p -> p.runOn(cpus));
      return evidence(times);
    }
  }
}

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
 * Processes must share one CPU with others that never rest and go before them: they get hardly any
 * of it.
 */
record CpuStarvationFault(FaultTargets targets) implements Fault {
  private static final int HUNGRY = 4;

  /** More of the kernel's hundredths of a second than it takes to begin. */
  private static final int LEAST_TICKS = 5;

  /** How many times as long as they ran they must have waited. */
  private static final int LEAST_TIMES = 9;

  /** What a busy machine may take to start them. */
  private static final long HUNGRY_NANOS = 10_000_000_000L;

  /** The CPU time after which a hungry process ends, whoever forgot it. */
  private static final int CPU_SECONDS = 60;

  @Override
  public Layer layer() {
    return Layer.PROCESS;
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    List<LabProcess> victims = targets.choose(cluster, random);
    List<ChildProcess> processes = victims.stream().map(LabProcess::process).toList();
    String cpus = processes.get(0).cpus();
    String one = cpus.split("[,-]", 2)[0];
    List<ChildProcess> hungry = new ArrayList<>();
    for (int i = 0; i < HUNGRY; i++) {
      hungry.add(eat(cluster, victims.get(0).host(), one));
    }
    awaitHungry(hungry);
    processes.forEach(p -> p.runOn(one));
    return new Starved(victims, processes, hungry, cpus, timesOf(processes));
  }

  /** Until they eat nobody starves: what the victims have had before is none of it. */
  private static void awaitHungry(List<ChildProcess> hungry) throws InterruptedException {
    long deadline = System.nanoTime() + HUNGRY_NANOS;
    while (hungry.stream().anyMatch(p -> p.cpuTicks() < LEAST_TICKS)
        && System.nanoTime() < deadline) {
      Thread.sleep(5);
    }
  }

  private static Map<String, CpuTime> timesOf(List<ChildProcess> processes) {
    Map<String, CpuTime> times = new TreeMap<>();
    processes.forEach(p -> times.putAll(p.cpuTimes()));
    return times;
  }

  private static ChildProcess eat(LabCluster cluster, Host host, String cpu) {
    String loop = "ulimit -t " + CPU_SECONDS + "; while :; do :; done";
    List<String> command = List.of("taskset", "-c", cpu, "nice", "-n", "-10", "sh", "-c", loop);
    return cluster.startBeside(host, command);
  }

  /**
   * That they had at most a tenth of the CPU time that they wanted; empty if not. What they want
   * varies: a Raft leader that starves soon follows another, and rests.
   */
  static String shown(CpuTime times) {
    return times.waitedNanos() > 0 && times.waitedNanos() >= LEAST_TIMES * times.ranNanos()
        ? String.format(
            "their threads waited %.1f s for a CPU and ran for %.1f s",
            times.waitedNanos() / 1e9, times.ranNanos() / 1e9)
        : "";
  }

  private record Starved(
      List<LabProcess> victims,
      List<ChildProcess> processes,
      List<ChildProcess> hungry,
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
      for (ChildProcess one : hungry) {
        one.crash();
      }
      processes.forEach(p -> p.runOn(cpus));
      return shown(times);
    }
  }
}

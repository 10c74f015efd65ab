package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/** Pauses processes with {@code SIGSTOP}, and resumes them on healing. */
record PauseFault(FaultTargets targets) implements Fault {
  @Override
  public Layer layer() {
    return targets.layer();
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    List<LabProcess> victims = targets.choose(cluster, random);
    victims.forEach(v -> v.process().signal("STOP"));
    List<Long> ticks = victims.stream().map(v -> v.process().cpuTicks()).toList();
    return new Paused(
        cluster, victims, targets.affectedCandidates(cluster, victims), ticks, System.nanoTime());
  }

  private record Paused(
      LabCluster labCluster,
      List<LabProcess> victims,
      List<String> affectedCandidates,
      List<Long> ticks,
      long sinceNanos)
      implements Injected {
    @Override
    public String target() {
      return victims.stream().map(LabProcess::toString).collect(Collectors.joining(", "));
    }

    @Override
    public String heal() {
      List<Long> now = victims.stream().map(v -> v.process().cpuTicks()).toList();
      boolean stillStopped = victims.stream().allMatch(v -> v.process().isStopped());
      long until = System.nanoTime();
      victims.forEach(v -> v.process().signal("CONT"));
      long millis = (until - sinceNanos) / 1_000_000;
      if (stillStopped) {
        victims.forEach(v -> labCluster.recordPause(v, sinceNanos, until));
      }
      return stillStopped && now.equals(ticks)
          ? "stopped, and their CPU clocks stood at " + ticks + " ticks for " + millis + " ms"
          : "";
    }
  }
}

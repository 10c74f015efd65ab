package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/** Kills processes with {@code SIGKILL}, and restarts them on healing. */
record CrashFault(FaultTargets targets) implements Fault {
  @Override
  public Layer layer() {
    return targets.layer();
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    List<LabProcess> victims = targets.choose(cluster, random);
    List<Long> oldPids = victims.stream().map(v -> v.process().pid()).toList();
    List<Integer> exitCodes = new ArrayList<>();
    for (LabProcess victim : victims) {
      exitCodes.add(victim.crash());
    }
    return new Crashed(
        cluster, victims, targets.affectedCandidates(cluster, victims), oldPids, exitCodes);
  }

  private record Crashed(
      LabCluster labCluster,
      List<LabProcess> victims,
      List<String> affectedCandidates,
      List<Long> oldPids,
      List<Integer> exitCodes)
      implements Injected {
    private static final int SIGKILL_EXIT_CODE = 128 + 9;

    @Override
    public String target() {
      return victims.stream().map(LabProcess::toString).collect(Collectors.joining(", "));
    }

    @Override
    public String heal() throws InterruptedException {
      victims.forEach(LabProcess::restart);
      List<String> evidence = new ArrayList<>();
      for (int i = 0; i < victims.size(); i++) {
        LabProcess victim = victims.get(i);
        if (labCluster.nodes().contains(victim)) {
          victim.awaitReady();
        }
        long newPid = victim.process().pid();
        if (newPid == oldPids.get(i)
            || exitCodes.get(i) != SIGKILL_EXIT_CODE
            || !victim.process().isAlive()) {
          return "";
        }
        evidence.add(
            "process " + oldPids.get(i) + " ended with " + exitCodes.get(i) + ", now " + newPid);
      }
      return String.join("; ", evidence);
    }
  }
}

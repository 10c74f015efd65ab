package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/** Ends processes at once ({@code kill -9}) and starts them again. */
record CrashFault(FaultTargets targets) implements Fault {
  @Override
  public Layer layer() {
    return targets.layer();
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    List<LabProcess> victims = targets.choose(cluster, random);
    List<Long> old = victims.stream().map(v -> v.process().pid()).toList();
    List<Integer> codes = new ArrayList<>();
    for (LabProcess victim : victims) {
      codes.add(victim.crash());
    }
    return new Crashed(cluster, victims, targets.whose(cluster, victims), old, codes);
  }

  private record Crashed(
      LabCluster labCluster,
      List<LabProcess> victims,
      List<String> whose,
      List<Long> old,
      List<Integer> codes)
      implements Injected {
    private static final int KILLED = 128 + 9;

    @Override
    public String target() {
      return victims.stream().map(LabProcess::toString).collect(Collectors.joining(", "));
    }

    @Override
    public String heal() throws InterruptedException {
      victims.forEach(LabProcess::restart);
      List<String> shown = new ArrayList<>();
      for (int i = 0; i < victims.size(); i++) {
        LabProcess victim = victims.get(i);
        if (labCluster.nodes().contains(victim)) {
          victim.awaitReady();
        }
        long now = victim.process().pid();
        if (now == old.get(i) || codes.get(i) != KILLED || !victim.process().isAlive()) {
          return "";
        }
        shown.add("process " + old.get(i) + " ended with " + codes.get(i) + ", now " + now);
      }
      return String.join("; ", shown);
    }
  }
}

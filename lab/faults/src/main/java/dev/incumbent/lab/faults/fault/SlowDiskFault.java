package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import java.util.List;
import java.util.Random;

/** Each sync of a node takes long. */
record SlowDiskFault(FaultTargets targets) implements DiskFault {
  private static final List<Integer> MILLIS = List.of(20, 100, 500, 2_000);

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    LabProcess victim = targets.choose(cluster, random).get(0);
    int millis = MILLIS.get(random.nextInt(MILLIS.size()));
    long before = victim.bend().delayedSyncs();
    victim.bend().delaySyncs(millis);
    return new Slow(victim, millis, before, targets.whose(cluster, List.of(victim)));
  }

  /** That syncs took long; empty if none did. */
  static String shown(long delayed, int millis) {
    return delayed > 0 ? delayed + " syncs took " + millis + " ms longer" : "";
  }

  private record Slow(LabProcess victim, int millis, long before, List<String> whose)
      implements Injected {
    @Override
    public String target() {
      return victim + ", " + millis + " ms a sync";
    }

    @Override
    public String heal() {
      victim.bend().delaySyncs(0);
      return shown(victim.bend().delayedSyncs() - before, millis);
    }
  }
}

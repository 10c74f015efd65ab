package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import java.util.List;
import java.util.Random;

/** Delays each of a node's syncs. */
record SlowDiskFault(FaultTargets targets) implements DiskFault {
  private static final List<Integer> DELAYS_MILLIS = List.of(20, 100, 500, 2_000);

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    LabProcess victim = targets.choose(cluster, random).getFirst();
    int millis = DELAYS_MILLIS.get(random.nextInt(DELAYS_MILLIS.size()));
    return delaySyncs(victim, millis, targets.affectedCandidates(cluster, List.of(victim)));
  }

  static Injected delaySyncs(LabProcess victim, int millis, List<String> affectedCandidates) {
    long before = victim.shim().delayedSyncs();
    victim.shim().delaySyncs(millis);
    return new Slow(victim, millis, before, affectedCandidates);
  }

  /** Returns evidence that syncs were delayed; empty if none was. */
  static String evidence(long delayed, int millis) {
    return delayed > 0 ? delayed + " syncs took " + millis + " ms longer" : "";
  }

  private record Slow(LabProcess victim, int millis, long before, List<String> affectedCandidates)
      implements Injected {
    @Override
    public String target() {
      return victim + ", " + millis + " ms a sync";
    }

    @Override
    public String heal() {
      victim.shim().delaySyncs(0);
      return evidence(victim.shim().delayedSyncs() - before, millis);
    }
  }
}

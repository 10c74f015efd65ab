package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.ProcessExit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Makes a node's syncs fail. Its earlier writes may be lost, so it must stop acknowledging (S-8).
 * Healing restarts it on a working disk.
 */
record FailingDiskFault(FaultTargets targets) implements DiskFault {
  private static final Duration NO_WAIT = Duration.ofMillis(1);

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    LabProcess victim = targets.choose(cluster, random).getFirst();
    long before = victim.shim().failedSyncs();
    victim.shim().failSyncs(true);
    return new Failing(victim, before, targets.affectedCandidates(cluster, List.of(victim)));
  }

  /** Returns evidence that syncs failed, and how the node reacted; empty if none failed. */
  static String evidence(long failed, Optional<ProcessExit> exit) {
    return failed > 0
        ? failed
            + " syncs failed, and the node "
            + exit.map(e -> "ended with " + e.code()).orElse("went on")
        : "";
  }

  private record Failing(LabProcess victim, long before, List<String> affectedCandidates)
      implements Injected {
    @Override
    public String target() {
      return victim.toString();
    }

    @Override
    public String heal() throws InterruptedException {
      long failed = victim.shim().failedSyncs() - before;
      Optional<ProcessExit> exit = victim.awaitExit(NO_WAIT);
      victim.shim().failSyncs(false);
      if (exit.isEmpty()) {
        victim.crash();
      }
      victim.restart();
      victim.awaitReady();
      return evidence(failed, exit);
    }
  }
}

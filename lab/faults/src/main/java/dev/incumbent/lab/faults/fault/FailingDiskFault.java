package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.ProcessExit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * The syncs of a node fail: what it wrote before may be lost, so it must acknowledge nothing any
 * more (S-8). It is started again on a disk that works.
 */
record FailingDiskFault(FaultTargets targets) implements DiskFault {
  private static final Duration NOW = Duration.ofMillis(1);

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    LabProcess victim = targets.choose(cluster, random).get(0);
    long before = victim.bend().failedSyncs();
    victim.bend().failSyncs(true);
    return new Failing(victim, before, targets.whose(cluster, List.of(victim)));
  }

  /** That syncs failed, and what the node did then; empty if none failed. */
  static String shown(long failed, Optional<ProcessExit> exit) {
    return failed > 0
        ? failed
            + " syncs failed, and the node "
            + exit.map(e -> "ended with " + e.code()).orElse("went on")
        : "";
  }

  private record Failing(LabProcess victim, long before, List<String> whose) implements Injected {
    @Override
    public String target() {
      return victim.toString();
    }

    @Override
    public String heal() throws InterruptedException {
      long failed = victim.bend().failedSyncs() - before;
      Optional<ProcessExit> exit = victim.findEnding(NOW);
      victim.bend().failSyncs(false);
      if (exit.isEmpty()) {
        victim.crash();
      }
      victim.restart();
      victim.awaitReady();
      return shown(failed, exit);
    }
  }
}

package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import java.util.Random;

/**
 * Pauses every node except the Raft leader. The candidates keep running, but no quorum can
 * acknowledge their requests.
 */
record PauseMajorityFault() implements Fault {
  @Override
  public Layer layer() {
    return Layer.PROCESS;
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    Injected paused = new PauseFault((s, _) -> s.followers()).inject(cluster, random);
    return new Outage(cluster, paused, System.nanoTime());
  }

  private record Outage(LabCluster labCluster, Injected paused, long sinceNanos)
      implements Injected {
    @Override
    public String target() {
      return paused.target();
    }

    @Override
    public String heal() throws InterruptedException {
      long until = System.nanoTime();
      String evidence = paused.heal();
      if (!evidence.isEmpty()) {
        labCluster.recordQuorumLoss(sinceNanos, until);
      }
      return evidence;
    }
  }
}

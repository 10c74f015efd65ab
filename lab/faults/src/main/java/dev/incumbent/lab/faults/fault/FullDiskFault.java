package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.ProcessExit;
import dev.incumbent.lab.faults.machine.SmallDisk;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;

/**
 * The disk of a node that follows gets full, and then the leader falls silent for a while: the node
 * cannot store a vote. Later there is room again, and it is started on what it has stored.
 */
record FullDiskFault() implements DiskFault {
  private static final long SILENCE_MILLIS = 1_000;
  private static final Duration NOW = Duration.ofMillis(1);
  private static final String FULL = "No space left on device";

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    LabProcess leader = cluster.raftLeader();
    LabProcess victim = FaultTargets.FOLLOWER.choose(cluster, random).get(0);
    victim.crash();
    long before = victim.bend().refusedWrites();
    SmallDisk disk = SmallDisk.below(cluster.dataFolder(victim.host()), victim.host());
    victim.restart();
    victim.awaitReady();
    String refusal = disk.fill();
    leader.process().signal("STOP");
    Thread.sleep(SILENCE_MILLIS);
    leader.process().signal("CONT");
    return new Filled(victim, disk, refusal, before);
  }

  /**
   * That the disk took no more and the node met that; empty if not.
   *
   * @param refusal what the system said to who filled the disk
   * @param refused how many of the node's own writes it refused
   * @param exit how the node ended, if it did
   */
  static String shown(String refusal, long refused, Optional<ProcessExit> exit) {
    String then = exit.map(e -> "ended with " + e.code()).orElse("went on");
    return refusal.contains(FULL) && refused > 0
        ? refusal + ": " + refused + " writes of the node refused, and it " + then
        : "";
  }

  private record Filled(LabProcess victim, SmallDisk disk, String refusal, long before)
      implements Injected {
    @Override
    public String target() {
      return victim.toString();
    }

    @Override
    public String heal() throws InterruptedException {
      Optional<ProcessExit> exit = victim.findEnding(NOW);
      long refused = victim.bend().refusedWrites() - before;
      if (exit.isEmpty()) {
        victim.crash();
      }
      disk.remove();
      victim.restart();
      victim.awaitReady();
      return shown(refusal, refused, exit);
    }
  }
}

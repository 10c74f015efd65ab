package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.ProcessExit;
import dev.incumbent.lab.faults.machine.SmallDisk;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;

/**
 * Fills a follower's disk and then pauses the Raft leader, so that the follower cannot persist its
 * vote. Healing frees the space and restarts the node on the data that it has stored.
 */
record FullDiskFault() implements DiskFault {
  private static final long LEADER_PAUSE_MILLIS = 1_000;
  private static final Duration NO_WAIT = Duration.ofMillis(1);
  private static final String ENOSPC_MESSAGE = "No space left on device";

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    LabProcess leader = cluster.raftLeader();
    LabProcess victim = FaultTargets.FOLLOWER.choose(cluster, random).getFirst();
    victim.crash();
    long before = victim.shim().refusedWrites();
    SmallDisk disk = SmallDisk.mountAt(cluster.dataDirectory(victim.host()), victim.host());
    victim.restart();
    victim.awaitReady();
    String fillError = disk.fill();
    leader.process().signal("STOP");
    Thread.sleep(LEADER_PAUSE_MILLIS);
    leader.process().signal("CONT");
    return new Filled(victim, disk, fillError, before);
  }

  /**
   * Returns evidence that the disk was full and that the node's writes failed; empty if not.
   *
   * @param fillError the error with which filling the disk ended
   * @param refused how many of the node's own writes failed
   * @param exit how the node exited, if it did
   */
  static String evidence(String fillError, long refused, Optional<ProcessExit> exit) {
    String reaction = exit.map(e -> "ended with " + e.code()).orElse("went on");
    return fillError.contains(ENOSPC_MESSAGE) && refused > 0
        ? fillError + ": " + refused + " writes of the node refused, and it " + reaction
        : "";
  }

  private record Filled(LabProcess victim, SmallDisk disk, String fillError, long before)
      implements Injected {
    @Override
    public String target() {
      return victim.toString();
    }

    @Override
    public String heal() throws InterruptedException {
      Optional<ProcessExit> exit = victim.awaitExit(NO_WAIT);
      long refused = victim.shim().refusedWrites() - before;
      if (exit.isEmpty()) {
        victim.crash();
      }
      disk.remove();
      victim.restart();
      victim.awaitReady();
      return evidence(fillError, refused, exit);
    }
  }
}

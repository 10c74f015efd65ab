package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import java.util.List;
import java.util.Random;

/** Whom a fault meets. */
@FunctionalInterface
interface FaultTargets {
  List<LabProcess> choose(LabCluster cluster, Random random) throws InterruptedException;

  /**
   * Whose leaderships it may cost if these are disturbed: their own, if they are clients; nobody's,
   * if they only follow in Raft; else everybody's.
   */
  default List<String> whose(LabCluster cluster, List<LabProcess> chosen) {
    if (cluster.clients().containsAll(chosen)) {
      return chosen.stream().map(LabProcess::toString).toList();
    }
    return this == FOLLOWER ? List.of() : List.of("*");
  }

  /** If these do not run: what else happens shows only on those that do. */
  default Fault.Layer layer() {
    return this == EVERYTHING || this == NODES ? Fault.Layer.ALONE : Fault.Layer.PROCESS;
  }

  /** The candidates that lead where a fence is. */
  FaultTargets LEADER = (cluster, random) -> cluster.leaders();

  /** The candidate that runs the command. */
  FaultTargets RUNNER = (cluster, random) -> List.of(cluster.runner());

  /** The node that leads in Raft. */
  FaultTargets RAFT_LEADER = (cluster, random) -> List.of(cluster.raftLeader());

  /** A node that does not lead in Raft. */
  FaultTargets FOLLOWER =
      (cluster, random) -> {
        List<LabProcess> followers = cluster.followers();
        return List.of(followers.get(random.nextInt(followers.size())));
      };

  /** All nodes. */
  FaultTargets NODES = (cluster, random) -> cluster.nodes();

  /** All nodes and candidates. */
  FaultTargets EVERYTHING = (cluster, random) -> cluster.members();
}

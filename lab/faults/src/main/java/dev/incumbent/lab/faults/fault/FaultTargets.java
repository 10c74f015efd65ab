package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import java.util.List;
import java.util.Random;

/** Selects the processes that a fault targets. */
@FunctionalInterface
@SuppressWarnings("ReferenceEquality")
interface FaultTargets {
  List<LabProcess> choose(LabCluster cluster, Random random) throws InterruptedException;

  /**
   * Returns the candidates that may lose their leaderships: the chosen processes if they are
   * clients, none if one node is chosen (L-3), and otherwise all.
   */
  default List<String> affectedCandidates(LabCluster cluster, List<LabProcess> chosen) {
    if (cluster.clients().containsAll(chosen)) {
      return chosen.stream().map(LabProcess::toString).toList();
    }
    return this == FOLLOWER || this == RAFT_LEADER ? List.of() : List.of("*");
  }

  /** A fault that stops all nodes runs alone, because other faults need running processes. */
  default Fault.Layer layer() {
    return this == EVERYTHING || this == NODES ? Fault.Layer.ALONE : Fault.Layer.PROCESS;
  }

  /** The leaders of the fenced counter and of the ledger. */
  FaultTargets LEADER = (cluster, _) -> cluster.leaders();

  /** The candidate that is running the command. */
  FaultTargets RUNNER = (cluster, _) -> List.of(cluster.runner());

  /** The Raft leader. */
  FaultTargets RAFT_LEADER = (cluster, _) -> List.of(cluster.raftLeader());

  /** A random Raft follower. */
  FaultTargets FOLLOWER =
      (cluster, random) -> {
        List<LabProcess> followers = cluster.followers();
        return List.of(followers.get(random.nextInt(followers.size())));
      };

  /** All nodes. */
  FaultTargets NODES = (cluster, _) -> cluster.nodes();

  /** All nodes and candidates. */
  FaultTargets EVERYTHING = (cluster, _) -> cluster.members();
}

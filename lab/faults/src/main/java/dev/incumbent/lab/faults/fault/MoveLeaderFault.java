package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import java.util.List;
import java.util.Random;

/** Moves the Raft leader to a follower, as an operator does. That changes no leadership (L-3). */
record MoveLeaderFault() implements Fault {
  @Override
  public Layer layer() {
    return Layer.ALONE;
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    LabProcess from = cluster.raftLeader();
    List<LabProcess> followers = PartitionFault.others(cluster.nodes(), List.of(from));
    LabProcess to = followers.get(random.nextInt(followers.size()));
    // On a busy machine the target can lose its election, which fails the command.
    MemberChangeFault.retryUntilDone(cluster, "move-leader", to);
    return new Moved(from + " to " + to, cluster.raftLeader() != from);
  }

  private record Moved(String target, boolean hasMoved) implements Injected {
    @Override
    public List<String> affectedCandidates() {
      return List.of();
    }

    @Override
    public String heal() {
      return hasMoved ? "the command has succeeded, and another node leads" : "";
    }
  }
}

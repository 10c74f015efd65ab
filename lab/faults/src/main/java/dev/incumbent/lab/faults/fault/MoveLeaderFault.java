package dev.incumbent.lab.faults.fault;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Moves the Raft leader to a follower, as an operator does. That changes no leadership (L-3). */
record MoveLeaderFault() implements Fault {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @Override
  public Layer layer() {
    return Layer.ALONE;
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    LabProcess from = cluster.raftLeader();
    List<LabProcess> followers = PartitionFault.others(cluster.nodes(), List.of(from));
    LabProcess to = followers.get(random.nextInt(followers.size()));
    return new Moved(from + " to " + to, cluster.startMemberCommand("move-leader", to));
  }

  private record Moved(String target, ChildProcess command) implements Injected {
    @Override
    public List<String> affectedCandidates() {
      return List.of();
    }

    /** The command succeeds only once that node leads. */
    @Override
    public String heal() throws InterruptedException {
      return command.awaitEnd(TIMEOUT) && command.exitCode() == 0
          ? "'member move-leader' has succeeded"
          : "";
    }
  }
}

package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.machine.HostTraffic;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Drops everything that is sent to the Raft leader's ports. Its own connections still work, so its
 * heartbeats prevent an election, and it must hand over its role.
 */
record UnreachableLeaderFault() implements Fault {
  @Override
  public Layer layer() {
    return Layer.ALONE;
  }

  @Override
  public Optional<Tolerance> tolerance() {
    return Optional.of(new Tolerance(Duration.ofSeconds(10), false));
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    LabProcess leader = cluster.raftLeader();
    LabCluster.NODE_PORTS.forEach(port -> HostTraffic.dropToPort(leader.host(), port));
    return new FilteredHosts(leader.toString(), List.of(leader.host()), "dropped");
  }
}

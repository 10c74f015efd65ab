package dev.incumbent.lab.faults.fault;

import dev.incumbent.hosts.Host;
import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.machine.HostTraffic;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Answers all TCP packets between one node and the other hosts with resets, so that connections
 * fail immediately instead of timing out.
 */
record ResetFault() implements Fault {
  @Override
  public Layer layer() {
    return Layer.NETWORK;
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    LabProcess victim =
        random.nextInt(3) > 0 ? cluster.raftLeader() : cluster.followers().getFirst();
    List<Host> hosts = new ArrayList<>(List.of(victim.host()));
    for (LabProcess other : PartitionFault.others(cluster.members(), List.of(victim))) {
      HostTraffic.resetFrom(victim.host(), other.host());
      HostTraffic.resetFrom(other.host(), victim.host());
      hosts.add(other.host());
    }
    return new FilteredHosts(victim.toString(), hosts, "answered with a reset");
  }
}

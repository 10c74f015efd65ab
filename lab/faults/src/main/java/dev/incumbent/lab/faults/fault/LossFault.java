package dev.incumbent.lab.faults.fault;

import dev.incumbent.hosts.Host;
import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.machine.HostTraffic;
import java.util.List;
import java.util.Random;

/** Every host loses a part of what it is sent. */
record LossFault() implements Fault {
  @Override
  public Layer layer() {
    return Layer.NETWORK;
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) {
    double share = 0.05 * (1 + random.nextInt(6));
    List<Host> hosts = cluster.members().stream().map(LabProcess::host).toList();
    hosts.forEach(h -> HostTraffic.lossy(h, share));
    return new FilteredHosts(Math.round(share * 100) + " % at every host", hosts, "dropped");
  }
}

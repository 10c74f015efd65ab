package dev.incumbent.lab.faults.fault;

import dev.incumbent.hosts.Host;
import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.machine.HostTraffic;
import java.util.List;
import java.util.Random;

/** Makes every host drop a random fraction of its incoming packets. */
record LossFault() implements Fault {
  @Override
  public Layer layer() {
    return Layer.NETWORK;
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) {
    double lossRate = 0.05 * (1 + random.nextInt(6));
    List<Host> hosts = cluster.members().stream().map(LabProcess::host).toList();
    hosts.forEach(h -> HostTraffic.dropRandomly(h, lossRate));
    return new FilteredHosts(Math.round(lossRate * 100) + " % at every host", hosts, "dropped");
  }
}

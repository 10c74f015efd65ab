package dev.incumbent.lab.faults.fault;

import dev.incumbent.hosts.Host;
import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.machine.HostTraffic;
import java.util.List;
import java.util.Random;

/** Limits the nodes' outgoing bandwidth, so that queues fill and overflow. */
record BandwidthFault() implements Fault {
  private static final List<Integer> KILOBITS = List.of(32, 64, 128);

  @Override
  public Layer layer() {
    return Layer.NETWORK;
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) {
    int kilobits = KILOBITS.get(random.nextInt(KILOBITS.size()));
    List<Host> hosts = cluster.nodes().stream().map(LabProcess::host).toList();
    hosts.forEach(h -> HostTraffic.limitBandwidth(h, kilobits));
    return new Limited(kilobits, hosts);
  }

  private record Limited(int kilobits, List<Host> hosts) implements Injected {
    @Override
    public String target() {
      return "every node sends at most " + kilobits + " kbit/s";
    }

    @Override
    public String heal() {
      long held = hosts.stream().mapToLong(HostTraffic::removeBandwidthLimit).sum();
      return held > 0 ? held + " packets held back or dropped" : "";
    }
  }
}

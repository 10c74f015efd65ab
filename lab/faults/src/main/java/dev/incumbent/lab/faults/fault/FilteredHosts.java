package dev.incumbent.lab.faults.fault;

import dev.incumbent.hosts.Host;
import dev.incumbent.lab.faults.machine.HostTraffic;
import java.util.List;

/** Hosts with packet filters, whose counters are the evidence. */
record FilteredHosts(String target, List<Host> hosts, String word) implements Fault.Injected {
  @Override
  public String heal() {
    long packets = hosts.stream().mapToLong(HostTraffic::unfilter).sum();
    return packets > 0 ? packets + " packets " + word : "";
  }
}

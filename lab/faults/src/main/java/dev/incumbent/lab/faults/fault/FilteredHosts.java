package dev.incumbent.lab.faults.fault;

import dev.incumbent.hosts.Host;
import dev.incumbent.lab.faults.machine.HostTraffic;
import java.util.List;

/** An active packet filter fault. The filters' packet counters are its evidence. */
record FilteredHosts(
    String target, List<Host> hosts, String action, List<String> affectedCandidates)
    implements Fault.Injected {
  /** A fault that may cost every leadership. */
  FilteredHosts(String target, List<Host> hosts, String action) {
    this(target, hosts, action, List.of("*"));
  }

  @Override
  public String heal() {
    long packets = hosts.stream().mapToLong(HostTraffic::clearFilters).sum();
    return packets > 0 ? packets + " packets " + action : "";
  }
}

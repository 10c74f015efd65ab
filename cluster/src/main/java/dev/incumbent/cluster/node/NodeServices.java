package dev.incumbent.cluster.node;

import dev.incumbent.cluster.engine.Engine;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.core.codec.WireFormat;
import dev.incumbent.core.machine.Backup;
import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.machine.StateConfig;
import dev.incumbent.core.node.HostConfig;
import dev.incumbent.core.node.HostConfig.HostLimits;
import dev.incumbent.core.node.HostConfig.HostPorts;
import dev.incumbent.core.node.HostEvent;
import dev.incumbent.core.node.SessionHost;
import java.time.Duration;

/** The components that serve clients and peers once the group is known. */
record NodeServices(
    NodeLoop loop,
    ClientStreams clients,
    PeerLinks peers,
    HostDriver host,
    NodeStatus status,
    ReplicatedCoordinator replica) {

  /**
   * Creates the components and starts to serve.
   *
   * @param initial the state before the log's first entry, if this node has it; otherwise the empty
   *     state
   */
  static NodeServices begin(
      NodeStatus.Self self,
      Duration suspicionTimeoutMin,
      CoordinatorState initial,
      SystemSources sources,
      NodeLoop loop,
      ClientStreams clients,
      PeerLinks peers) {
    NodeCounters counters = new NodeCounters();
    NodeStatus status = new NodeStatus(self, counters);
    HostPorts ports =
        new HostPorts(
            sources.random(),
            sources.wall(),
            counters,
            status,
            state -> BackupPieces.of(out -> state.writeBackup(origin(self, sources), out)));
    SessionHost host = new SessionHost(config(self, suspicionTimeoutMin), ports, initial);
    HostDriver driver = new HostDriver(loop, host, clients, peers);
    driver.deliver(members(self.group()));
    peers.serve(new PeerGreeting(self.group(), self.member()), driver);
    clients.serve(driver);
    ReplicatedCoordinator replica =
        new ReplicatedCoordinator(
            initial,
            self.identity().get().admission(),
            stateConfig(self.group().settings()),
            loop,
            driver);
    return new NodeServices(loop, clients, peers, driver, status, replica);
  }

  private static Backup.Origin origin(NodeStatus.Self self, SystemSources sources) {
    return new Backup.Origin(self.group().cluster().toString(), sources.wall().epochMillis());
  }

  private static HostConfig config(NodeStatus.Self self, Duration suspicionTimeoutMin) {
    return new HostConfig(
        self.member().node().toString(),
        self.group().cluster().toString(),
        WireFormat.VERSION,
        HostLimits.defaults(),
        suspicionTimeoutMin.toNanos());
  }

  static HostEvent members(FormedCluster group) {
    return new HostEvent.Members(
        group.members().stream()
            .map(m -> new HostEvent.Member(m.node().toString(), m.front().toString()))
            .toList());
  }

  static StateConfig stateConfig(FormedCluster.Settings settings) {
    return StateConfig.defaults()
        .withHistoryKept(settings.historyKept())
        .withMaxTtl(Duration.ofMillis(settings.maxTtlMillis()));
  }

  /** Updates the gauges for queued tasks and open streams. */
  void count() {
    status.counters().set("queue.loop", loop.depth());
    status.counters().set("streams.clients", clients.count());
  }

  /** Attaches the engine once it has started. */
  void engine(Engine started) {
    host.engine(started);
    status.engine(started);
  }
}

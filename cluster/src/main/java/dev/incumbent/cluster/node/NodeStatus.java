package dev.incumbent.cluster.node;

import dev.incumbent.cluster.engine.Engine;
import dev.incumbent.cluster.engine.EngineStatus;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.folder.NodeIdentity;
import dev.incumbent.cluster.folder.RandomId;
import dev.incumbent.core.node.HostConfig.HostPorts;
import dev.incumbent.session.NodeView;
import dev.incumbent.spi.Counters;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Provides the parts of a node's status that the session host does not know.
 *
 * <p>Thread-safe.
 */
final class NodeStatus implements HostPorts.Status {
  /**
   * The node.
   *
   * @param identity changes with the members
   * @param gauges adds the values that are computed on demand
   */
  record Self(
      Supplier<NodeIdentity> identity, boolean insecure, Consumer<Map<String, Long>> gauges) {
    FormedCluster group() {
      return identity.get().group().orElseThrow();
    }

    FormedCluster.Member member() {
      return identity.get().self();
    }
  }

  private static final EngineStatus.Log NO_LOG = new EngineStatus.Log(-1, -1, -1, -1, -1);

  private final Self self;
  private final NodeCounters counters;
  private volatile Optional<Engine> engine = Optional.empty();
  private volatile boolean quorum;

  NodeStatus(Self self, NodeCounters counters) {
    this.self = self;
    this.counters = counters;
  }

  void engine(Engine started) {
    engine = Optional.of(started);
  }

  void quorum(boolean seen) {
    quorum = seen;
  }

  Self self() {
    return self;
  }

  Counters counters() {
    return counters;
  }

  @Override
  public NodeView view() {
    Optional<EngineStatus> status = engine.map(Engine::status);
    EngineStatus.Log log = status.map(EngineStatus::log).orElse(NO_LOG);
    SortedMap<String, Long> values = counters.snapshot();
    self.gauges().accept(values);
    engine.ifPresent(running -> running.addLatencies(values));
    return new NodeView(
        self.group().cluster().toString(),
        self.member().node().toString(),
        self.member().front().toString(),
        status
            .filter(_ -> self.identity().get().isMember())
            .map(s -> role(s.role()))
            .orElse(NodeView.Role.FORMING),
        status.filter(s -> s.role() == EngineStatus.Role.LEADER_READY).isPresent(),
        quorum,
        status.map(EngineStatus::term).orElse(0L),
        status.flatMap(EngineStatus::leaderId).flatMap(this::frontOf).orElse(""),
        log.applied(),
        log.committed(),
        log.snapshot(),
        OptionalLong.empty(),
        self.insecure(),
        self.group().members().stream()
            .map(m -> new NodeView.Voter(m.node().toString(), m.front().toString()))
            .toList(),
        values);
  }

  private Optional<String> frontOf(String node) {
    return self.group().member(RandomId.parse(node)).map(m -> m.front().toString());
  }

  private static NodeView.Role role(EngineStatus.Role role) {
    return switch (role) {
      case LEADER_READY, LEADER -> NodeView.Role.LEADER;
      case FOLLOWER -> NodeView.Role.FOLLOWER;
      case CANDIDATE, STOPPED -> NodeView.Role.CANDIDATE;
    };
  }
}

package dev.incumbent.cluster.node;

import dev.incumbent.cluster.engine.Engine;
import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.folder.RandomId;
import dev.incumbent.cluster.formation.EntryMode;
import dev.incumbent.cluster.members.ConnectedClient;
import dev.incumbent.cluster.members.MemberHost;
import dev.incumbent.cluster.members.MemberService;
import dev.incumbent.cluster.tls.TransportSecurity;
import dev.incumbent.session.NodeView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Connects the {@link MemberService} to its node. Threads: any. */
final class NodeMemberHost implements MemberHost {
  static final String WAITING_TO_JOIN = "the node is waiting to join a cluster";

  private static final String VERSION =
      Objects.requireNonNullElse(Node.class.getPackage().getImplementationVersion(), "unpackaged");

  private final NodeConfig config;
  private final FormedCluster.Member self;
  private final EngineSlot engine;
  private final ClientStreams clients;
  private final PeerLinks peers;
  private final TransportSecurity security;
  private final Runnable onRemoved;
  private final Consumer<Throwable> onFailure;
  private volatile Runnable onChange = () -> {};
  private volatile long baseIndex;

  NodeMemberHost(
      NodeConfig config,
      RandomId node,
      EngineSlot engine,
      ClientStreams clients,
      PeerLinks peers,
      TransportSecurity security,
      Runnable onRemoved,
      Consumer<Throwable> onFailure) {
    this.config = config;
    this.self = new FormedCluster.Member(node, config.listen(), config.raft());
    this.engine = engine;
    this.clients = clients;
    this.peers = peers;
    this.security = security;
    this.onRemoved = onRemoved;
    this.onFailure = onFailure;
  }

  static EntryMode entryMode(NodeConfig config) {
    if (!config.join()) {
      return EntryMode.BOOTSTRAP;
    }
    return config.mayForm() ? EntryMode.BOOTSTRAP_OR_JOIN : EntryMode.JOIN;
  }

  /** Call it before the engine starts. */
  void attach(EngineBridge bridge, ReplicatedCoordinator replica) {
    baseIndex = replica.baseIndex();
    onChange = bridge::membersChanged;
    bridge.membersChanged();
  }

  /** Adds these values to the counters, because the status message has a fixed format. */
  void addGauges(Map<String, Long> values, FormedCluster group, MemberService service) {
    service.lostMembers().forEach(address -> values.put("member.lost:" + address, 1L));
    values.put(NodeView.VERSION_PREFIX + VERSION, 1L);
    values.put("format.level", (long) group.revision().level());
    values.put("bootstrap.alone", bootstrapsAlone() && group.members().size() > 1 ? 1L : 0L);
    service.failuresTolerated().ifPresent(count -> values.put("failures.tolerated", count));
  }

  @Override
  public FormedCluster.Member self() {
    return self;
  }

  @Override
  public boolean joins() {
    return config.join();
  }

  @Override
  public boolean isPreferredLeader() {
    return config.preferredLeader();
  }

  @Override
  public boolean bootstrapsAlone() {
    return config.mayForm() && config.peers().size() <= 1;
  }

  @Override
  public List<Address> configuredPeers() {
    return config.peers();
  }

  @Override
  public Duration electionTimeout() {
    return config.timings().electionTimeoutMax();
  }

  @Override
  public Optional<Engine> engine() {
    return engine.engine();
  }

  @Override
  public long messagesReceived() {
    return clients.messagesReceived() + peers.messagesReceived();
  }

  @Override
  public long baseIndex() {
    return baseIndex;
  }

  @Override
  public Optional<String> conflictWith(FormedCluster group) {
    FormedCluster.Settings actual = group.settings();
    return DirectoryCheck.settings(config.settings(), actual).equals(actual)
        ? Optional.empty()
        : Optional.of(
            "its settings differ from the cluster's max-ttl of %s ms and history of %s. Start it without them"
                .formatted(actual.maxTtlMillis(), actual.historyKept()));
  }

  @Override
  public CompletableFuture<List<ConnectedClient>> clients(long afterId) {
    return clients.list(afterId, security.expiries());
  }

  @Override
  public void majorityLost(Optional<String> why) {
    clients.refuseBecause(why.orElse(WAITING_TO_JOIN));
  }

  @Override
  public void membersChanged() {
    onChange.run();
  }

  @Override
  public void removed() {
    onRemoved.run();
  }

  @Override
  public void fail(Throwable why) {
    onFailure.accept(why);
  }

  @Override
  public void audit(
      String action,
      String client,
      String peer,
      String credential,
      Map<String, String> fields,
      String outcome) {
    AuditLog line = AuditLog.of(action, client, peer).by(credential);
    for (Map.Entry<String, String> field : fields.entrySet()) {
      line = line.with(field.getKey(), field.getValue());
    }
    line.log(outcome);
  }
}

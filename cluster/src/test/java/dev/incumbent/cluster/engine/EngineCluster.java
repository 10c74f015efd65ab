package dev.incumbent.cluster.engine;

import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Real nodes on loopback in this JVM, each with a folder of its own. */
final class EngineCluster implements AutoCloseable {

  private static final Duration BOUND = Duration.ofSeconds(60);

  /** Far above the default: tests share their cores. */
  static final EngineTimings TIMINGS =
      new EngineTimings(Duration.ofMillis(500), Duration.ofSeconds(1), Duration.ofSeconds(1));

  /** For tests that need one leader throughout: it outlasts the pauses of a busy machine. */
  private static final EngineTimings STEADY =
      new EngineTimings(Duration.ofSeconds(2), Duration.ofSeconds(3), Duration.ofSeconds(1));

  private final Path directory;
  private final List<EnginePeer> peers = new ArrayList<>();
  private final UUID groupId = new UUID(0x1234, 0x5678);
  private final Map<String, Node> nodes = new ConcurrentHashMap<>();
  private final Map<String, WatchedSync> syncs = new ConcurrentHashMap<>();
  private final Map<String, Integer> proxies = new ConcurrentHashMap<>();
  private EngineLimits limits = EngineLimits.defaults();
  private EngineTimings timings = TIMINGS;
  private int founders = Integer.MAX_VALUE;

  /** A running node with its machine and listener. */
  record Node(String id, Engine engine, LineMachine machine, RecordingListener listener) {

    boolean isReady() {
      return engine.status().role() == EngineStatus.Role.LEADER_READY;
    }

    SubmitOutcome submit(String line) {
      return engine
          .submit(line.getBytes(StandardCharsets.UTF_8))
          .toCompletableFuture()
          .orTimeout(BOUND.toSeconds(), TimeUnit.SECONDS)
          .join();
    }
  }

  EngineCluster(Path directory, int size) {
    this.directory = directory;
    List<Integer> ports = Ports.free(size);
    for (int i = 1; i <= size; i++) {
      peers.add(
          new EnginePeer(
              "n" + i,
              new EnginePeer.HostPort("127.0.0.1", ports.get(i - 1)),
              new EnginePeer.HostPort("127.0.0.1", 1000 + i)));
    }
  }

  /** Only the first nodes form the group; the others wait to be added. */
  EngineCluster formedBy(int count) {
    founders = count;
    return this;
  }

  /** These nodes as the others reach them. */
  List<EnginePeer> peers(String... ids) {
    return peers.stream()
        .filter(it -> List.of(ids).contains(it.nodeId()))
        .map(it -> seenBy("", it))
        .toList();
  }

  EngineCluster steady() {
    return timings(STEADY);
  }

  EngineCluster limits(EngineLimits changed) {
    limits = changed;
    return this;
  }

  EngineCluster timings(EngineTimings changed) {
    timings = changed;
    return this;
  }

  /** From the next start on, others reach the node by this port. */
  void reachedBy(String id, int port) {
    proxies.put(id, port);
  }

  int raftPort(String id) {
    return config(id).group().self().raftAddress().port();
  }

  /** The node's way to the disk. */
  WatchedSync sync(String id) {
    return syncs.computeIfAbsent(id, _ -> new WatchedSync());
  }

  EngineCluster startAll() {
    startAll(ids());
    return this;
  }

  void startAll(List<String> ids) {
    List<CompletableFuture<Void>> starts =
        ids.stream().map(id -> CompletableFuture.runAsync(() -> startUnchecked(id))).toList();
    starts.forEach(CompletableFuture::join);
  }

  private void startUnchecked(String id) {
    try {
      var _ = start(id);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Node start(String id) throws IOException {
    LineMachine machine = new LineMachine();
    RecordingListener listener = new RecordingListener();
    Node node =
        new Node(id, RaftEngine.start(config(id), machine, listener, sync(id)), machine, listener);
    nodes.put(id, node);
    return node;
  }

  EngineConfig config(String id) {
    List<EnginePeer> seen = peers.stream().map(peer -> seenBy(id, peer)).toList();
    EngineGroup group =
        new EngineGroup(
            seen.get(ids().indexOf(id)), groupId, seen.stream().limit(founders).toList());
    return new EngineConfig(group, folder(id), timings, limits);
  }

  private EnginePeer seenBy(String id, EnginePeer peer) {
    EnginePeer.HostPort raft = peer.raftAddress();
    int port =
        peer.nodeId().equals(id) ? raft.port() : proxies.getOrDefault(peer.nodeId(), raft.port());
    return new EnginePeer(
        peer.nodeId(), new EnginePeer.HostPort(raft.host(), port), peer.frontAddress());
  }

  Path folder(String id) {
    return directory.resolve(id);
  }

  Path group(String id) {
    return folder(id).resolve(groupId.toString());
  }

  List<String> ids() {
    return peers.stream().map(EnginePeer::nodeId).toList();
  }

  Node node(String id) {
    return Objects.requireNonNull(nodes.get(id), () -> id + " does not run");
  }

  List<Node> nodes() {
    return nodes.values().stream().toList();
  }

  void stop(String id) {
    node(id).engine().close();
    nodes.remove(id);
  }

  /** The node that is leader and ready. */
  Node leader() {
    Await.until("a leader is ready", () -> nodes().stream().anyMatch(Node::isReady));
    return nodes().stream().filter(Node::isReady).findFirst().orElseGet(this::leader);
  }

  /** Any node that runs but the one. */
  Node other(Node one) {
    return nodes().stream().filter(node -> !node.id().equals(one.id())).findFirst().orElseThrow();
  }

  /** Submits to whichever node leads until it is applied. */
  void write(String line) {
    Await.until(
        "\"" + line + "\" is applied",
        () -> leader().submit(line) instanceof SubmitOutcome.Applied);
  }

  private static void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(5);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    syncs.values().forEach(WatchedSync::release);
    nodes().parallelStream().forEach(node -> node.engine().close());
  }
}

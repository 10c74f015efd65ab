package dev.incumbent.cluster.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.error.RejectedException;
import dev.incumbent.hosts.Ports;
import dev.incumbent.session.NodeView;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Real nodes on loopback, of which the first few form the cluster and the others may join. */
final class ChangingCluster implements AutoCloseable {
  static final Duration BOUND = Duration.ofSeconds(60);

  private static final int PLACES = 7;

  private final Path directory;
  private final List<Integer> ports = Ports.free(2 * PLACES);
  private final int[] disks = new int[PLACES];
  private final Map<Integer, Node> nodes = new TreeMap<>();

  ChangingCluster(Path directory) {
    this.directory = directory;
  }

  ChangingCluster form(int size) throws InterruptedException {
    IntStream.range(0, size)
        .forEach(it ->
            start(
                it,
                config(it).bootstrap(true).peers(addresses(IntStream.range(0, size).toArray()))));
    awaitReady(IntStream.range(0, size).toArray());
    return this;
  }

  String address(int number) {
    return "127.0.0.1:" + ports.get(number);
  }

  List<String> addresses(int... numbers) {
    return IntStream.of(numbers).mapToObj(this::address).toList();
  }

  int number(String address) {
    return addresses(IntStream.range(0, PLACES).toArray()).indexOf(address);
  }

  Path data(int number) {
    return directory.resolve("node" + number + "-" + disks[number]);
  }

  /** The timeouts outlast the pauses of a busy machine. */
  NodeConfig.Builder config(int number) {
    return NodeConfig.of(address(number), data(number))
        .raftPort(ports.get(PLACES + number))
        .electionTimeout(Duration.ofSeconds(1), Duration.ofMillis(1_500));
  }

  Node start(int number, NodeConfig.Builder config) {
    Await.until("its directory is free", () -> tryStart(number, config.build()));
    return node(number);
  }

  private boolean tryStart(int number, NodeConfig config) {
    try {
      nodes.put(number, Node.start(config));
      return true;
    } catch (RejectedException e) {
      if (String.valueOf(e.getMessage()).contains("in use by another node in this process")) {
        return false;
      }
      throw e;
    }
  }

  Node join(int number) {
    return start(number, config(number).join(true));
  }

  Node node(int number) {
    return Objects.requireNonNull(nodes.get(number));
  }

  void stop(int number) {
    Objects.requireNonNull(nodes.remove(number)).close();
  }

  /** Stops the node; its next start has an empty directory. */
  void loseDisk(int number) {
    stop(number);
    disks[number]++;
  }

  void awaitReady(int... numbers) throws InterruptedException {
    for (int number : numbers) {
      assertThat(node(number).awaitReady(BOUND)).as("node %d is ready", number).isTrue();
    }
  }

  void awaitRemoved(int number) throws Exception {
    Await.answer(node(number).stopped());
    assertThat(node(number).isRemoved()).isTrue();
  }

  ClusterMembers members() {
    return ClusterMembers.of(
            "incumbent://" + String.join(",", addresses(IntStream.range(0, PLACES).toArray())))
        .withLabel("test");
  }

  int leader() throws InterruptedException {
    return number(
        members().list().members().stream()
            .filter(MemberList.Member::leader)
            .findFirst()
            .orElseThrow()
            .address());
  }

  List<Integer> numbers(MemberList list) {
    return list.members().stream().map(it -> number(it.address())).sorted().toList();
  }

  NodeView view(int number) throws Exception {
    return Await.answer(node(number).status()).orElseThrow();
  }

  @Override
  public void close() {
    nodes.values().parallelStream().forEach(Node::close);
  }
}

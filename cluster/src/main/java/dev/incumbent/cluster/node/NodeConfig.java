package dev.incumbent.cluster.node;

import dev.incumbent.cluster.engine.EngineTimings;
import dev.incumbent.cluster.folder.Address;
import dev.incumbent.core.machine.StateConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;

/**
 * The settings of a node. Immutable, and validated on construction.
 *
 * @param listen the address that clients and peers connect to; the peer list must contain exactly
 *     this text, unless the node joins
 * @param raft the address for Raft traffic; by default, the listen port plus 100
 * @param peers the listen addresses of all nodes, including this one; the same list on every node.
 *     If empty, the list stored in the data directory is used, or a new cluster consists of this
 *     node alone
 * @param data the data directory
 * @param bootstrap whether to take part in forming a new cluster if the data directory is empty;
 *     ignored otherwise
 * @param insecureNetwork whether to allow a private, non-loopback address, without encryption or
 *     authentication
 * @param settings the settings that must be the same on all nodes; fixed when the cluster is formed
 * @param timings the Raft timeouts
 * @param join wait to be admitted to a running cluster if the data directory is empty
 */
public record NodeConfig(
    Address listen,
    Address raft,
    List<Address> peers,
    Path data,
    boolean bootstrap,
    boolean insecureNetwork,
    Settings settings,
    EngineTimings timings,
    boolean join) {
  /** The default listen port. */
  public static final int DEFAULT_PORT = 7480;

  /** The default offset of the Raft port from the listen port. */
  public static final int RAFT_PORT_OFFSET = 100;

  /**
   * The settings that are fixed when the cluster is formed. An empty value means the default for a
   * new cluster, and the stored value for an existing one.
   *
   * @param maxTtl the maximum time to live of a session
   * @param historyKept how many ended leaderships are kept per election
   */
  public record Settings(Optional<Duration> maxTtl, OptionalInt historyKept) {
    public Settings {
      StateConfig defaults = StateConfig.defaults();
      maxTtl.ifPresent(defaults::withMaxTtl);
      historyKept.ifPresent(defaults::withHistoryKept);
    }
  }

  public NodeConfig {
    peers = List.copyOf(peers);
    if (!peers.isEmpty()) {
      requirePeers(listen, peers, join);
    }
    if (peers.contains(listen) && (bootstrap || !join)) {
      requireSize(peers);
    }
  }

  /** The configuration of a node that does not join a running cluster. */
  public NodeConfig(
      Address listen,
      Address raft,
      List<Address> peers,
      Path data,
      boolean bootstrap,
      boolean insecureNetwork,
      Settings settings,
      EngineTimings timings) {
    this(listen, raft, peers, data, bootstrap, insecureNetwork, settings, timings, false);
  }

  /** Whether the node takes part in forming a cluster if its data directory is empty. */
  boolean mayForm() {
    return bootstrap && (peers.isEmpty() || peers.contains(listen));
  }

  private static void requirePeers(Address listen, List<Address> peers, boolean join) {
    TreeSet<Address> distinct = new TreeSet<>(peers);
    if (distinct.size() < peers.size()) {
      throw new IllegalArgumentException(
          "peer list " + text(peers) + " contains an address twice: expected each address once");
    }
    if (!join && !distinct.contains(listen)) {
      throw new IllegalArgumentException(
          "peer list "
              + text(peers)
              + " does not contain this node's own address "
              + listen
              + ": expected a list of all nodes, each written exactly as its listen address,"
              + " unless this node joins a running cluster");
    }
  }

  private static void requireSize(List<Address> peers) {
    int nodes = peers.size();
    if (nodes == 2) {
      throw new IllegalArgumentException(
          "peer list "
              + text(peers)
              + " has 2 nodes, which cannot tolerate a failure (a majority of 2 is 2):"
              + " expected 1, 3, 5 or 7");
    }
    if (nodes % 2 == 0 || nodes > 7) {
      String why =
          nodes > 7
              ? "more than 7 slow down every write and add no useful fault tolerance"
              : "an even number tolerates no more failures than one node fewer";
      throw new IllegalArgumentException(
          "peer list "
              + text(peers)
              + " has "
              + nodes
              + " nodes ("
              + why
              + "): expected 1, 3, 5 or 7");
    }
  }

  private static String text(List<Address> peers) {
    return String.join(",", peers.stream().map(Address::toString).toList());
  }

  /**
   * Returns a builder for a node that listens on {@code address} and keeps its data in {@code
   * data}.
   *
   * @param address {@code host:port}
   */
  public static Builder of(String address, Path data) {
    return new Builder(Address.parse(address), data);
  }

  /** Builds a {@link NodeConfig}. Not thread-safe. */
  public static final class Builder {
    private final Address listen;
    private final Path data;
    private OptionalInt raftPort = OptionalInt.empty();
    private List<Address> peers = List.of();
    private boolean bootstrap;
    private boolean join;
    private boolean insecureNetwork;
    private Optional<Duration> maxTtl = Optional.empty();
    private OptionalInt historyKept = OptionalInt.empty();
    private EngineTimings timings = EngineTimings.defaults();

    private Builder(Address listen, Path data) {
      this.listen = listen;
      this.data = data;
    }

    /** Sets the listen addresses of all nodes, including this one. */
    public Builder peers(String... addresses) {
      return peers(List.of(addresses));
    }

    /** Sets the listen addresses of all nodes, including this one. */
    public Builder peers(List<String> addresses) {
      peers = addresses.stream().map(Address::parse).toList();
      return this;
    }

    /** Sets whether to take part in forming a new cluster if the data directory is empty. */
    public Builder bootstrap(boolean value) {
      bootstrap = value;
      return this;
    }

    /**
     * Waits to be admitted to a running cluster if the data directory is empty. If the node has the
     * address of a member that has been silent for 10 s, the leader replaces that member by it. Any
     * other node waits for {@link dev.incumbent.cluster.members.ClusterMembers#add}.
     *
     * <p>Together with {@link #bootstrap}, the node forms a new cluster only if no peer has one. A
     * node that {@link #peers} does not list never forms one, so all nodes can keep the first list.
     */
    public Builder join(boolean value) {
      join = value;
      return this;
    }

    /** Sets the Raft port, on the same host as the listen address. */
    public Builder raftPort(int port) {
      raftPort = OptionalInt.of(port);
      return this;
    }

    /**
     * Allows listening on a private, non-loopback address. Any host that can reach it has full
     * access.
     */
    public Builder insecureNetwork(boolean value) {
      insecureNetwork = value;
      return this;
    }

    /**
     * Sets the maximum time to live of a session. The default is 60 s. It must be the same on all
     * nodes.
     */
    public Builder maxTtl(Duration value) {
      maxTtl = Optional.of(value);
      return this;
    }

    /**
     * Sets how many ended leaderships are kept per election. The default is 16. It must be the same
     * on all nodes.
     */
    public Builder historyKept(int value) {
      historyKept = OptionalInt.of(value);
      return this;
    }

    /** Sets the range of the Raft election timeout. The default is 150 to 300 ms. */
    public Builder electionTimeout(Duration min, Duration max) {
      timings = new EngineTimings(min, max, timings.requestTimeout());
      return this;
    }

    public NodeConfig build() {
      int port = raftPort.orElse(listen.port() + RAFT_PORT_OFFSET);
      Address raft = listen.withPort(port);
      if (raft.equals(listen)) {
        throw new IllegalArgumentException(
            "raft port " + port + " is the same as the client port: expected a different port");
      }
      return new NodeConfig(
          listen,
          raft,
          peers,
          data,
          bootstrap,
          insecureNetwork,
          new Settings(maxTtl, historyKept),
          timings,
          join);
    }
  }
}

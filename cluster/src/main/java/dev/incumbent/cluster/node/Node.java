package dev.incumbent.cluster.node;

import dev.incumbent.cluster.client.ClusterProvider;
import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.folder.StartRefusals;
import dev.incumbent.cluster.members.ClusterMembers;
import dev.incumbent.cluster.tls.TransportSecurity;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.session.NodeView;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.CoordinatorSource;
import dev.incumbent.threads.internal.Interrupts;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A node of the built-in cluster, embedded in this process.
 *
 * <pre>{@code
 * NodeConfig config = NodeConfig.of("127.0.0.1:7480", Path.of("data")).bootstrap(true).build();
 * try (Node node = Node.start(config);
 *     Coordinator coordinator = node.connect(ClientConfig.of("me"))) { … }
 * }</pre>
 *
 * <p>Guarantees: S-8, S-10, S-11. A node refuses to start if its data directory is the wrong one,
 * damaged, emptied or copied, or if its address is in use or not allowed. It does not take part in
 * Raft until a majority of the nodes, including itself, has acknowledged this start.
 *
 * <p>Not guaranteed: transport security, unless the node has a credential and does not allow an
 * insecure network. A copied data directory is detected only by a peer that was in contact with the
 * node after the copy was made. That can happen at startup or later, and the node then stops.
 *
 * <p>Thread-safe. All threads of a node are daemon threads.
 *
 * <p>Errors: a refusal to start is a {@link dev.incumbent.error.RejectedException} whose message
 * gives the remedy. {@link #start} throws it if the problem can be detected locally. If it requires
 * a peer's reply, {@link #awaitReady} and {@link #stopped} report it.
 *
 * <p>Load: a client keeps one connection to each node. It renews once per session, however many
 * elections it holds, and renewals are not stored in the log. Nodes truncate their logs after each
 * snapshot. The Raft leader confirms its leadership with log entries, and each node also syncs a
 * few small files every 5 s. A Raft leader whose disk stalls for 5 s transfers leadership.
 *
 * <p>Logging: a healthy node logs nothing at {@code WARNING} or above. The Raft library logs about
 * 100 lines at each start. In Spring Boot, set {@code logging.level.org.apache.ratis=warn}.
 */
public final class Node implements CoordinatorSource, AutoCloseable {
  /** The counter in {@link #status} that is 1 while the node has caught up with its leader. */
  public static final String CAUGHT_UP = "log.caught.up";

  private final NodeConfig config;
  private final NodeRuntime runtime;
  private volatile List<WorkProblem> problems = List.of();

  private Node(NodeConfig config) {
    requireSupportedSystem();
    this.config = config;
    try (TransportSecurity security = NodeRuntime.security(config)) {
      this.runtime = new NodeRuntime(config, SystemSources.ofMachine(), security);
    }
  }

  /**
   * Starts a node. When this method returns, the node is listening, and it forms or joins its
   * cluster in the background.
   *
   * @throws dev.incumbent.error.RejectedException if the node must not start
   */
  public static Node start(NodeConfig config) {
    Node node = new Node(config);
    var _ =
        node.runtime
            .stopped()
            .whenComplete((_, why) -> Optional.ofNullable(why).ifPresent(node::reportFailure));
    node.runtime.start();
    return node;
  }

  /**
   * Validates a configuration against this JVM, the listen policy, the credential and the data
   * directory. It binds no port, and locks and changes no file, so the node may be running.
   *
   * <p>It does not check whether the ports are free, the log is intact, or the peers agree.
   *
   * @return warnings about problems that would not prevent the node from starting
   * @throws dev.incumbent.error.RejectedException if {@link #start} would throw it
   */
  public static List<String> check(NodeConfig config) {
    requireSupportedSystem();
    NodeRuntime.MemoryAccess.require();
    ListenPolicy.requireAllowed(config);
    NodeRuntime.security(config).close();
    DirectoryCheck.inspect(config);
    return ListenPolicy.unreachable(config.bindAddress(), config.peers()).stream().toList();
  }

  private static void requireSupportedSystem() {
    String system = System.getProperty("os.name");
    if (system.startsWith("Windows")) {
      throw StartRefusals.refusal(
          "a cluster node cannot run on Windows, where it cannot sync its data directory",
          system,
          "use WSL or a Linux container, or another coordinator, such as jdbc:sqlite:FILE");
    }
  }

  /** Returns the address that clients connect to, as {@code host:port}. */
  public String address() {
    return config.listen().toString();
  }

  /** Returns the node's random id, which is generated when its data directory is created. */
  public String id() {
    return runtime.directory().identity().node().toString();
  }

  /** Returns the cluster id, or empty until the cluster has formed. */
  public Optional<String> cluster() {
    return runtime.directory().identity().group().map(group -> group.cluster().toString());
  }

  /** Returns the coordinator URI of the whole cluster, without a credential. */
  public String uri() {
    return "incumbent://"
        + String.join(",", runtime.members().stream().map(Address::toString).toList());
  }

  /** Returns whether the node listens on a non-loopback address without transport security. */
  public boolean isInsecure() {
    return runtime.insecure();
  }

  /** Lists and changes the members of its cluster. */
  public ClusterMembers members() {
    return ClusterMembers.of(runtime.members(), runtime.security());
  }

  /** Whether it was removed from its cluster. It then stops, as after {@link #close}. */
  public boolean isRemoved() {
    return runtime.isRemoved();
  }

  /**
   * Connects an ordinary client to the whole cluster, with the node's credential if it has one.
   * Close the client before the node.
   *
   * <p>If this node fails, the client continues on the other nodes, and reports the failure in
   * {@link Coordinator#problems}.
   */
  @Override
  public Coordinator connect(ClientConfig clientConfig) {
    Coordinator client =
        ClusterProvider.connect(
            runtime.members().stream().map(Address::toString).toList(),
            Objects.requireNonNull(clientConfig, "config"),
            runtime.security());
    var _ = CoordinatorWiring.of(client).reportProblems(() -> problems);
    return client;
  }

  private void reportFailure(Throwable why) {
    String cause =
        "The embedded node at %s has stopped: %s. Fix the cause, and restart this replica before any other."
            .formatted(address(), why.getMessage());
    problems = List.of(new WorkProblem(WorkProblem.Kind.FAILING, "node", cause));
  }

  /**
   * Waits until the node first becomes the Raft leader, or a follower that has caught up.
   *
   * @return false if the timeout elapsed first
   * @throws dev.incumbent.error.RejectedException if the node was rejected
   * @throws IllegalStateException if the node was closed or has failed
   */
  public boolean awaitReady(Duration timeout) throws InterruptedException {
    try {
      runtime.ready().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException _) {
      return false;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IncumbentException refused) {
        throw refused;
      }
      throw new IllegalStateException("the node has stopped: " + e.getCause(), e.getCause());
    }
  }

  /**
   * Returns the node's status as {@code incumbent status} shows it, or empty before the node
   * belongs to a cluster. The node's event loop produces it, so the stage does not complete if the
   * node is stuck or has stopped. Always wait with a timeout.
   */
  public CompletionStage<Optional<NodeView>> status() {
    return runtime.status();
  }

  /**
   * Warms up the code that a node runs when it becomes the Raft leader, which halves the time of
   * the first failover to this node. The warm-up uses temporary Raft engines that are invisible to
   * the cluster. {@code incumbent server} calls this method once it is ready.
   *
   * <p>The method returns immediately, and the warm-up starts when the load average is below the
   * number of processors. It uses about two seconds of CPU time and, temporarily, a few megabytes
   * in the data directory. It runs at most once and stops when the node stops. It is best effort
   * and may not run at all.
   */
  public void rehearse() {
    runtime.rehearse();
  }

  /**
   * Returns a stage that completes when the node has stopped: normally after {@link #close}, or
   * exceptionally if the node was rejected or failed.
   */
  public CompletionStage<Void> stopped() {
    return runtime.stopped().minimalCompletionStage();
  }

  /**
   * Stops the node gracefully, within five seconds. It transfers Raft leadership, redirects its
   * clients to other nodes (which does not count as a crash of those clients), and releases the
   * data directory. Idempotent.
   */
  @Override
  public void close() {
    Interrupts.deferDuring(runtime::close);
  }
}

package dev.incumbent.cli.server;

import dev.incumbent.cli.http.HttpPages;
import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.node.Node;
import dev.incumbent.monitor.health.TlsStatus;
import dev.incumbent.output.HttpPage;
import dev.incumbent.session.NodeView;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A server's HTTP endpoints. Each request queries the node's event loop, and a node that does not
 * respond within {@link #PATIENCE_MILLIS} is unhealthy.
 *
 * <p>{@code /health} returns 200 while the event loop responds, even without a quorum or a cluster,
 * because a restart would not help. {@code /ready} returns 200 while the node has a valid
 * certificate, can reach a majority and is the leader, or a follower that has caught up. {@code
 * /metrics} is for Prometheus.
 *
 * <p>Thread-safe.
 */
final class ServerPages {
  private static final long PATIENCE_MILLIS = 2_000;

  private volatile Optional<Node> node = Optional.empty();

  /** Whether the node responded, and its view, which is empty before it has joined a cluster. */
  private record NodeAnswer(boolean given, Optional<NodeView> view) {}

  void show(Node started) {
    node = Optional.of(started);
  }

  HttpPages serve(Address at) {
    return HttpPages.serve(
        at,
        new TreeMap<>(
            Map.of("/health", this::health, "/ready", this::ready, "/metrics", this::metrics)));
  }

  private HttpPage health() {
    boolean healthy = node.isEmpty() || ask().given();
    return HttpPage.verdict(
        healthy,
        healthy ? "the node is running" : "the node has not responded for 2 s, or is stopping");
  }

  private HttpPage ready() {
    Optional<NodeView> view = ask().view();
    return HttpPage.verdict(
        view.map(ServerPages::isReady).orElse(false),
        view.map(ServerPages::words)
            .orElse("the node has not joined a cluster yet, or is stopping"));
  }

  private static boolean isReady(NodeView view) {
    boolean follows = view.role() == NodeView.Role.FOLLOWER && !view.leader().isEmpty();
    return view.quorum()
        && expiredAt(view).isEmpty()
        && (view.ready() || (follows && isCaughtUp(view)));
  }

  /** Present if the node requires TLS, and its certificate has expired. */
  private static Optional<Instant> expiredAt(NodeView view) {
    return TlsStatus.of(view)
        .filter(TlsStatus::required)
        .map(TlsStatus::expiry)
        .filter(Instant.now()::isAfter);
  }

  private static boolean isCaughtUp(NodeView view) {
    return view.counters().getOrDefault(Node.CAUGHT_UP, 0L) > 0;
  }

  private static String words(NodeView view) {
    Optional<Instant> expired = expiredAt(view);
    if (expired.isPresent()) {
      return "the node's certificate expired at " + expired.get();
    }
    if (!view.quorum()) {
      return "the node cannot reach a majority";
    }
    if (view.ready()) {
      return "the node is the leader";
    }
    if (view.leader().isEmpty()) {
      return "there is no leader";
    }
    return (isCaughtUp(view) ? "the leader is " : "the node is catching up with the leader, ")
        + view.leader();
  }

  private HttpPage metrics() {
    Optional<NodeView> view = ask().view();
    return HttpPage.metrics(ServerMetrics.text(view, view.map(ServerPages::isReady).orElse(false)));
  }

  private NodeAnswer ask() {
    if (node.isEmpty()) {
      return new NodeAnswer(false, Optional.empty());
    }
    try {
      return new NodeAnswer(
          true,
          node.get().status().toCompletableFuture().get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS));
    } catch (ExecutionException | TimeoutException _) {
      return new NodeAnswer(false, Optional.empty());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return new NodeAnswer(false, Optional.empty());
    }
  }
}

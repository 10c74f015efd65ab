package dev.incumbent.lab;

import dev.incumbent.election.Coordinator;
import dev.incumbent.session.NodeView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Queries the status of the nodes of a local cluster.
 *
 * @param addresses the nodes' addresses, in order
 * @param coordinator the client that queries them
 */
public record NodeViews(List<String> addresses, Coordinator coordinator) {
  private static final Duration TIMEOUT = Duration.ofSeconds(25);

  public NodeViews {
    addresses = List.copyOf(addresses);
  }

  /** Waits for a ready Raft leader, and returns its index. */
  public int awaitReadyLeader() throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (System.nanoTime() < deadline) {
      Optional<Integer> leader = findReadyLeader();
      if (leader.isPresent()) {
        return leader.get();
      }
      Thread.sleep(20);
    }
    throw new IllegalStateException("no node became a ready leader");
  }

  /** The index of the ready Raft leader. Empty if no node reports that role now. */
  public Optional<Integer> findReadyLeader() {
    return views()
        .filter(view -> view.ready() && view.quorum())
        .map(view -> addresses.indexOf(view.address()))
        .findFirst();
  }

  /** The cluster's id. Empty if no node responds. */
  public Optional<String> findClusterId() {
    return views().map(NodeView::cluster).findFirst();
  }

  /** The highest commit index of any node, or 0 if none responds. */
  public long lastCommitted() {
    return views().mapToLong(NodeView::lastCommitted).max().orElse(0);
  }

  /**
   * Waits until a node has applied everything that is committed now. Returns false on a timeout.
   */
  public boolean awaitCaughtUp(int node, Duration timeout) throws InterruptedException {
    long committed = lastCommitted();
    long deadline = System.nanoTime() + timeout.toNanos();
    while (System.nanoTime() < deadline) {
      if (lastApplied(node) >= committed) {
        return true;
      }
      Thread.sleep(20);
    }
    return false;
  }

  /** A node's last applied log index, or −1 if it does not respond. */
  public long lastApplied(int node) {
    return views()
        .filter(v -> v.address().equals(addresses.get(node)))
        .mapToLong(NodeView::lastApplied)
        .findFirst()
        .orElse(-1);
  }

  private Stream<NodeView> views() {
    return coordinator.nodes().stream().flatMap(r -> r.view().stream());
  }
}

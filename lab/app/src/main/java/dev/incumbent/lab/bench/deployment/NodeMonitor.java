package dev.incumbent.lab.bench.deployment;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.NodeReport;
import dev.incumbent.history.HistoryEvent;
import dev.incumbent.history.HistoryFile;
import dev.incumbent.session.NodeView;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Polls every node's status each 200 ms, and records its Raft terms and the periods in which it
 * responded late or not at all.
 *
 * <p>Thread-safe. It polls on its own thread.
 */
final class NodeMonitor implements AutoCloseable {
  private static final long PERIOD_MILLIS = 200;
  private static final Duration CALL_TIMEOUT = Duration.ofMillis(500);

  /** A response normally takes a millisecond. One that takes this long counts as a pause. */
  private static final long SLOW_RESPONSE_NANOS = 100_000_000L;

  private final Coordinator coordinator;
  private final HistoryFile history;
  private final Map<String, Long> unansweredSinceNanos = new TreeMap<>();
  private final Map<String, HistoryEvent.RaftTerm> lastTerms = new TreeMap<>();
  private boolean paused;
  private volatile boolean closed;

  /** Starts monitoring the nodes at that URI. */
  NodeMonitor(String uri, HistoryFile history) {
    this.coordinator =
        Coordinators.connect(
            uri,
            new ClientConfig(
                ClientConfig.of("bench-nodes").timings(),
                "bench-nodes",
                Optional.of(CALL_TIMEOUT)));
    this.history = history;
    Thread thread = new Thread(this::pollUntilClosed, "bench-nodes");
    thread.setDaemon(true);
    thread.start();
  }

  private void pollUntilClosed() {
    try {
      while (!closed) {
        poll();
        Thread.sleep(PERIOD_MILLIS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void poll() {
    if (paused || closed) {
      return;
    }
    long sentNanos = System.nanoTime();
    for (NodeReport report : coordinator.nodes()) {
      long now = System.nanoTime();
      Optional<NodeView> view = report.view();
      if (view.isEmpty()) {
        unansweredSinceNanos.putIfAbsent(report.address(), sentNanos);
      } else {
        onResponse(view.get(), sentNanos, now);
      }
    }
  }

  private void onResponse(NodeView view, long sentNanos, long nowNanos) {
    String node = view.address();
    Long unansweredSince = unansweredSinceNanos.remove(node);
    long from = unansweredSince == null ? sentNanos : unansweredSince;
    if (nowNanos - from >= SLOW_RESPONSE_NANOS) {
      history.add(new HistoryEvent.Silent(node, from, nowNanos));
    }
    if (view.role() != NodeView.Role.FORMING) {
      boolean isLeader = view.role() == NodeView.Role.LEADER;
      HistoryEvent.RaftTerm term = new HistoryEvent.RaftTerm(node, view.term(), isLeader);
      if (!term.equals(lastTerms.put(node, term))) {
        history.add(term);
      }
    }
  }

  /**
   * Stops polling until {@link #resume}. An injected fault must not be recorded as a pause of the
   * node, because the checker would accept that as the cause of a lost leadership.
   */
  synchronized void pause() {
    paused = true;
    unansweredSinceNanos.clear();
  }

  synchronized void resume() {
    paused = false;
  }

  /** Idempotent. */
  @Override
  public void close() {
    closed = true;
    coordinator.close();
  }
}

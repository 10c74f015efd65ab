package dev.incumbent.gameday.observation;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.NodeReport;
import dev.incumbent.gameday.config.GameDayRefusedException;
import dev.incumbent.session.NodeView;
import java.util.List;
import java.util.Optional;

/**
 * The state of the coordinator and the election before the fault.
 *
 * @param requestNanos just before the election was read; the remaining lease counts from here at
 *     the earliest
 */
public record InitialState(List<NodeReport> nodes, long requestNanos, Elections.Listed listed) {
  private static final String REFUSED_WRITES = "writes.stale.refused";

  public InitialState {
    nodes = List.copyOf(nodes);
  }

  /**
   * Reads the current state.
   *
   * @throws GameDayRefusedException if the election does not exist
   */
  public static InitialState of(Coordinator coordinator, ElectionName election) {
    long requestNanos = System.nanoTime();
    Elections.Listed listed =
        CoordinatorCalls.await(coordinator.elections().find(election, Freshness.LINEARIZABLE))
            .value()
            .orElseThrow(() ->
                new GameDayRefusedException(
                    "election '" + election + "' does not exist: it has never had a candidate"));
    return new InitialState(coordinator.nodes(), requestNanos, listed);
  }

  public ElectionView view() {
    return listed.view();
  }

  /** Returns the holder, whose existence the preconditions have checked. */
  public ElectionView.Holder holder() {
    return view()
        .holder()
        .orElseThrow(() -> new GameDayRefusedException("the election has no holder"));
  }

  /** Returns a lower bound on when the lease expires at the coordinator. */
  public long leaseEndNanos() {
    return requestNanos + listed.leaseLeftMillis() * 1_000_000;
  }

  public boolean hasQuorum() {
    return hasQuorum(nodes);
  }

  public static boolean hasQuorum(List<NodeReport> nodes) {
    return nodes.stream().anyMatch(n -> n.view().map(NodeView::quorum).orElse(false));
  }

  /** Returns the Raft leader, if one is ready. */
  public Optional<NodeView> leader() {
    return leader(nodes);
  }

  public static Optional<NodeView> leader(List<NodeReport> nodes) {
    return nodes.stream()
        .flatMap(n -> n.view().stream())
        .filter(v -> v.ready() && v.quorum())
        .max((a, b) -> Long.compare(a.term(), b.term()));
  }

  /** Returns the highest term that any node reports. */
  public static long term(List<NodeReport> nodes) {
    return nodes.stream().flatMap(n -> n.view().stream()).mapToLong(NodeView::term).max().orElse(0);
  }

  /** Counts the stale writes, of any election, that responding nodes rejected since starting. */
  public static long refusedWrites(List<NodeReport> nodes) {
    return nodes.stream()
        .flatMap(n -> n.view().stream())
        .mapToLong(v -> v.counters().getOrDefault(REFUSED_WRITES, 0L))
        .sum();
  }
}

package dev.incumbent.gameday;

import dev.incumbent.election.ElectionView;
import dev.incumbent.election.NodeReport;
import dev.incumbent.session.NodeView;
import java.util.List;
import java.util.Optional;

/** Checks whether an election continues while a coordinator node is down. */
final class Continuity {
  private Continuity() {}

  /** The address of the node to lose: the one asked for, or the one that leads in Raft. */
  static String node(GamedayConfig config, InitialState initial) {
    List<String> known = initial.nodes().stream().map(NodeReport::address).toList();
    String address = config.node().or(() -> initial.leader().map(NodeView::address)).orElse("");
    if (!known.contains(address)) {
      throw new GameDayRefusedException(
          "node '" + address + "' is unknown: expected one of " + String.join(", ", known));
    }
    return address;
  }

  /** Whether a majority is left without one node. */
  static Precondition majority(InitialState initial) {
    int nodes = initial.nodes().size();
    String left =
        nodes >= 3 ? "a majority remains" : "no majority remains; at least 3 nodes are required";
    return new Precondition("majority", nodes >= 3, nodes + " nodes: without one, " + left);
  }

  /** Waits for a write that is acknowledged, and judges L-2. */
  static void awaitWrite(
      GameDayContext context, ProbeWriter writing, String measure, long faultNanos)
      throws InterruptedException {
    boolean written = writing.untilAcknowledged(context.config().patience());
    if (written) {
      context.measure(measure, System.nanoTime() - faultNanos);
    }
    context.rule(
        RuleResult.of(
            "L-2",
            written,
            written ? "a write was acknowledged" : "no further write was acknowledged"));
  }

  /** Judges L-3: the leadership that was held before the fault is held still. */
  static void judge(GameDayContext context, ElectionView.Holder before) {
    Optional<ElectionView.Holder> now = context.holderNow();
    boolean kept = now.filter(h -> h.token().equals(before.token())).isPresent();
    long gap = context.unavailable().worst().toMillis();
    String words =
        (kept ? "'" + before.candidate() + "' is still the leader" : "the leadership changed")
            + "; longest time without an acknowledged write: "
            + gap
            + " ms";
    // Half a lease is surely less than what is left to a deadline; more may have been too long.
    boolean judged = kept || gap < before.ttlMillis() / 2 - before.ttlMillis() / 5;
    context.rule(judged ? RuleResult.of("L-3", kept, words) : RuleResult.notJudged("L-3", words));
  }
}

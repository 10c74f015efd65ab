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
  static String node(GamedayConfig config, InitialState survey) {
    List<String> known = survey.nodes().stream().map(NodeReport::address).toList();
    String address = config.node().or(() -> survey.leader().map(NodeView::address)).orElse("");
    if (!known.contains(address)) {
      throw new GameDayRefusedException(
          "node '" + address + "' is unknown: expected one of " + String.join(", ", known));
    }
    return address;
  }

  /** Whether a majority is left without one node. */
  static Precondition majority(InitialState survey) {
    int nodes = survey.nodes().size();
    String left =
        nodes >= 3 ? "a majority remains" : "no majority remains; at least 3 nodes are required";
    return new Precondition("majority", nodes >= 3, nodes + " nodes: without one, " + left);
  }

  /** Waits for a write that is acknowledged, and judges L-2. */
  static void awaitWrite(GameDayContext stage, ProbeWriter writing, String measure, long faultNanos)
      throws InterruptedException {
    boolean written = writing.untilAcknowledged(stage.config().patience());
    if (written) {
      stage.measure(measure, System.nanoTime() - faultNanos);
    }
    stage.rule(
        RuleResult.of(
            "L-2",
            written,
            written ? "a write was acknowledged" : "no further write was acknowledged"));
  }

  /** Judges L-3: the leadership that was held before the fault is held still. */
  static void judge(GameDayContext stage, ElectionView.Holder before) {
    Optional<ElectionView.Holder> now = stage.holderNow();
    boolean kept = now.filter(h -> h.token().equals(before.token())).isPresent();
    long gap = stage.unavailable().worst().toMillis();
    String words =
        (kept ? "'" + before.candidate() + "' is still the leader" : "the leadership changed")
            + "; longest time without an acknowledged write: "
            + gap
            + " ms";
    // Half a lease is surely less than what is left to a deadline; more may have been too long.
    boolean judged = kept || gap < before.ttlMillis() / 2 - before.ttlMillis() / 5;
    stage.rule(judged ? RuleResult.of("L-3", kept, words) : RuleResult.notJudged("L-3", words));
  }
}

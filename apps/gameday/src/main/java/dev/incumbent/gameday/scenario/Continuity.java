package dev.incumbent.gameday.scenario;

import dev.incumbent.election.ElectionView;
import dev.incumbent.election.NodeReport;
import dev.incumbent.gameday.check.Precondition;
import dev.incumbent.gameday.check.RuleResult;
import dev.incumbent.gameday.config.GameDayRefusedException;
import dev.incumbent.gameday.config.GamedayConfig;
import dev.incumbent.gameday.fault.NodeNetwork;
import dev.incumbent.gameday.observation.InitialState;
import dev.incumbent.session.NodeView;
import java.util.List;
import java.util.Optional;

/** Checks whether an election continues while a coordinator node is down. */
final class Continuity {
  private Continuity() {}

  /** Returns the address of the target node: the configured one, or else the Raft leader. */
  static String node(GamedayConfig config, InitialState initial) {
    List<String> known = initial.nodes().stream().map(NodeReport::address).toList();
    String address = config.node().or(() -> initial.leader().map(NodeView::address)).orElse("");
    if (known.contains(address)) {
      return address;
    }
    List<String> aliased = known.stream().filter(it -> NodeNetwork.isAlias(address, it)).toList();
    if (aliased.size() != 1) {
      throw new GameDayRefusedException(
          "node '" + address + "' is unknown: expected one of " + String.join(", ", known));
    }
    return aliased.getFirst();
  }

  /** Checks that a majority remains without one node. */
  static Precondition majority(InitialState initial) {
    int nodes = initial.nodes().size();
    String outlook =
        nodes >= 3 ? "a majority remains" : "no majority remains; at least 3 nodes are required";
    return new Precondition(
        "majority", nodes >= 3, "nodes: " + nodes + "; without one, " + outlook);
  }

  /** Waits for an acknowledged write, and checks L-2. */
  static void awaitWrite(GameDayContext context, ProbeWriter probe, String measure, long faultNanos)
      throws InterruptedException {
    boolean written = probe.writeUntilAcknowledged(context.config().timeout());
    if (written) {
      context.measure(measure, System.nanoTime() - faultNanos);
    }
    context.rule(
        RuleResult.of(
            "L-2",
            written,
            written ? "a write was acknowledged" : "no further write was acknowledged"));
  }

  /** Checks L-3: the leadership from before the fault is still held. */
  static void check(GameDayContext context, ElectionView.Holder before) {
    Optional<ElectionView.Holder> now = context.holderNow();
    boolean kept = now.filter(h -> h.token().equals(before.token())).isPresent();
    long gap = context.unavailable().worst().toMillis();
    String detail =
        (kept ? "'" + before.candidate() + "' is still the leader" : "the leadership changed")
            + "; longest time without an acknowledged write: "
            + gap
            + " ms";
    // A gap well under half a lease cannot reach the deadline; a longer one may have.
    boolean decided = kept || gap < before.ttlMillis() / 2 - before.ttlMillis() / 5;
    context.rule(
        decided ? RuleResult.of("L-3", kept, detail) : RuleResult.notJudged("L-3", detail));
  }
}

package dev.incumbent.gameday;

import dev.incumbent.election.NodeReport;
import dev.incumbent.error.Failure;
import dev.incumbent.session.NodeView;
import java.util.List;

/**
 * Tracks what a partitioned node reports about itself, and which node leads the others. Not
 * thread-safe.
 */
final class CutOff {
  private final GameDayContext context;
  private final String node;
  private final long faultNanos;
  private String leaderTold = "";
  private String last = "";
  private boolean answered;
  private boolean knew;
  private String relapse = "";

  CutOff(GameDayContext context, String node, long faultNanos) {
    this.context = context;
    this.node = node;
    this.faultNanos = faultNanos;
  }

  /** Takes in what the nodes answer now. */
  void look(List<NodeReport> nodes) {
    InitialState.leader(nodes.stream().filter(report -> !report.address().equals(node)).toList())
        .ifPresent(this::tellLeader);
    nodes.stream().filter(report -> report.address().equals(node)).forEach(this::take);
  }

  private void take(NodeReport own) {
    own.view().ifPresent(this::judge);
    last =
        own.view()
            .map(view -> view.role() + " in term " + view.term())
            .or(() -> own.failure().map(Failure::message))
            .orElse("");
  }

  private void tellLeader(NodeView leader) {
    String words = "node " + leader.address() + " is the Raft leader in term " + leader.term();
    if (!words.equals(leaderTold)) {
      if (leaderTold.isEmpty()) {
        context.measure("cutToRaftLeader", System.nanoTime() - faultNanos);
      }
      leaderTold = words;
      context.timeline().add(TimelineEvent.Kind.NOTE, "", 0, words);
    }
  }

  private void judge(NodeView own) {
    answered = true;
    if (!own.quorum() && !knew) {
      knew = true;
      context.measure("cutToNoQuorum", System.nanoTime() - faultNanos);
      context
          .timeline()
          .add(TimelineEvent.Kind.NOTE, "", 0, "node " + node + " reports that it has no quorum");
    } else if (own.quorum() && knew) {
      relapse = "node " + node + " reported a quorum again in term " + own.term();
    }
  }

  /** S-10: once the others serve, the node says that it does not. */
  RuleResult ruling(long droppedPackets) {
    if (droppedPackets == 0) {
      return RuleResult.notJudged("S-10", "the partition dropped no packets");
    }
    if (!answered) {
      return RuleResult.notJudged("S-10", "the partitioned node could not be queried");
    }
    if (!relapse.isEmpty()) {
      return RuleResult.of("S-10", false, relapse);
    }
    String said =
        knew
            ? "reported that it has no quorum"
            : "never reported that it has no quorum; last state: " + last;
    return RuleResult.of("S-10", knew, "while partitioned, node " + node + " " + said);
  }
}

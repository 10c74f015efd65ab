package dev.incumbent.gameday.scenario;

import dev.incumbent.election.NodeReport;
import dev.incumbent.error.Failure;
import dev.incumbent.gameday.check.RuleResult;
import dev.incumbent.gameday.observation.InitialState;
import dev.incumbent.gameday.observation.TimelineEvent;
import dev.incumbent.session.NodeView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks what a partitioned node reports about itself, and which node leads the others. Not
 * thread-safe. Only {@link #result} must run on the scenario's thread.
 */
final class PartitionObserver {
  /** A node reports a lost quorum within two election timeouts, and each is at most 10 s. */
  private static final long MAX_DETECTION_NANOS = 20_000_000_000L;

  private static final String TOO_SHORT = "a --pause of 30s decides whether that is a violation";

  private final GameDayContext context;
  private final String node;
  private final long faultNanos;
  private final Map<String, Long> measurements = new LinkedHashMap<>();
  private String lastLeader = "";
  private String lastState = "";
  private boolean answered;
  private boolean lostQuorum;
  private boolean overdue;
  private String violation = "";

  PartitionObserver(GameDayContext context, String node, long faultNanos) {
    this.context = context;
    this.node = node;
    this.faultNanos = faultNanos;
  }

  /** Processes reports that were requested when the partition had lasted {@code cutNanos}. */
  void update(List<NodeReport> nodes, long cutNanos) {
    overdue = cutNanos > MAX_DETECTION_NANOS;
    InitialState.leader(nodes.stream().filter(report -> !report.address().equals(node)).toList())
        .ifPresent(this::noteLeader);
    nodes.stream().filter(report -> report.address().equals(node)).forEach(this::updateOwn);
  }

  private void updateOwn(NodeReport own) {
    own.view().ifPresent(this::checkQuorum);
    lastState =
        own.view()
            .map(view -> view.role() + " in term " + view.term())
            .or(() -> own.failure().map(Failure::message))
            .orElse("");
  }

  private void noteLeader(NodeView leader) {
    String detail = "node " + leader.address() + " is the Raft leader in term " + leader.term();
    if (!detail.equals(lastLeader)) {
      if (lastLeader.isEmpty()) {
        measurements.put("cutToRaftLeader", System.nanoTime() - faultNanos);
      }
      lastLeader = detail;
      context.timeline().add(TimelineEvent.Kind.NOTE, "", 0, detail);
    }
  }

  private void checkQuorum(NodeView own) {
    answered = true;
    if (!own.quorum() && !lostQuorum) {
      lostQuorum = true;
      measurements.put("cutToNoQuorum", System.nanoTime() - faultNanos);
      context
          .timeline()
          .add(TimelineEvent.Kind.NOTE, "", 0, "node " + node + " reports that it has no quorum");
    } else if (own.quorum() && lostQuorum) {
      violation = "node " + node + " reported a quorum again in term " + own.term();
    } else if (own.quorum() && overdue) {
      violation = "node " + node + " still reported a quorum after 20 s without its peers";
    }
  }

  /**
   * Records the measurements, and checks S-10: the partitioned node reports that it has no quorum.
   * It may take two election timeouts to do so, and the game day does not know their length.
   */
  RuleResult result(long droppedPackets) {
    measurements.forEach(context::measure);
    if (droppedPackets == 0) {
      return RuleResult.notJudged("S-10", "the partition dropped no packets");
    }
    if (!answered) {
      return RuleResult.notJudged("S-10", "the partitioned node could not be queried");
    }
    if (!violation.isEmpty()) {
      return RuleResult.of("S-10", false, violation);
    }
    String subject = "while partitioned, node " + node;
    return lostQuorum
        ? RuleResult.of("S-10", true, subject + " reported that it has no quorum")
        : RuleResult.notJudged(
            "S-10", subject + " kept its quorum (" + lastState + "): " + TOO_SHORT);
  }
}

package dev.incumbent.monitor.health;

import dev.incumbent.election.NodeReport;
import dev.incumbent.session.NodeView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What the reports of the built-in cluster's nodes say about the cluster as a whole.
 *
 * @param members how many voters it has
 * @param failuresTolerated how many more of them may fail; one that has not caught up counts as
 *     failed
 * @param formatLevel the highest that a node reports
 * @param lost the members at whose addresses an empty node waits, known only without a quorum
 */
public record ClusterSummary(
    int members,
    int failuresTolerated,
    long formatLevel,
    List<String> warnings,
    List<String> lost) {
  /** The procedure for {@link #isMajorityLost}. */
  public static final String RECOVERY =
      "Put the original data directories back, or recover from a survivor: see 'Recovering from a lost majority' in docs/operations/backup.md";

  /** Empty if no node answered. The leader's member list counts, or else the most recent one. */
  public static Optional<ClusterSummary> of(List<NodeReport> reports) {
    List<NodeView> views = reports.stream().flatMap(it -> it.view().stream()).toList();
    return views.stream()
        .max(Comparator.comparing(NodeView::ready).thenComparingLong(NodeView::lastApplied))
        .map(newest -> of(views, newest.voters()));
  }

  private static ClusterSummary of(List<NodeView> views, List<NodeView.Voter> voters) {
    List<NodeView> inQuorum =
        views.stream()
            .filter(NodeView::quorum)
            .filter(it -> voters.stream().anyMatch(voter -> voter.node().equals(it.node())))
            .toList();
    // A follower whose disk hangs still answers heartbeats. Early releases lack the counter.
    long working =
        inQuorum.stream()
            .filter(it -> it.counters().getOrDefault("log.caught.up", 1L) > 0)
            .map(NodeView::node)
            .distinct()
            .count();
    List<String> warnings = new ArrayList<>();
    if (voters.size() % 2 == 0) {
      warnings.add(
          "%s members tolerate no more failures than %s. Add or remove one"
              .formatted(voters.size(), voters.size() - 1));
    }
    for (NodeView view : views) {
      if (view.counters().getOrDefault("bootstrap.alone", 0L) > 0) {
        warnings.add(
            view.address()
                + " would form a second cluster if it lost its disk. Restart it with --join instead of --bootstrap");
      }
      if (view.counters().getOrDefault("disk.too.slow", 0L) > 0) {
        warnings.add(view.address() + " syncs too slowly for Raft elections. Use a faster disk");
      }
    }
    return new ClusterSummary(
        voters.size(),
        (int) Math.max(0, working - (voters.size() / 2 + 1)),
        views.stream().mapToLong(NodeView::formatLevel).max().orElseThrow(),
        warnings.stream().distinct().toList(),
        voters.stream()
            .map(NodeView.Voter::address)
            .filter(address ->
                inQuorum.isEmpty()
                    && views.stream()
                        .anyMatch(it -> it.counters().containsKey("member.lost:" + address)))
            .toList());
  }

  /** Whether too few members have their data to ever form a quorum. */
  public boolean isMajorityLost() {
    return members - lost.size() <= members / 2;
  }

  /** The cause for {@link #isMajorityLost}, as a sentence without its full stop. */
  public String loss() {
    return "The data of a majority is lost: %s restarted with empty data directories"
        .formatted(String.join(", ", lost));
  }

  /** A one-line summary. */
  public String line() {
    return line(members, failuresTolerated, formatLevel);
  }

  /** The same line, for figures from elsewhere. */
  public static String line(int members, int failuresTolerated, long formatLevel) {
    return "%s %s, %s more may fail, format level %s"
        .formatted(members, members == 1 ? "member" : "members", failuresTolerated, formatLevel);
  }
}

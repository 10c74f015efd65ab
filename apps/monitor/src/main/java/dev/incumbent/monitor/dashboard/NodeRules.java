package dev.incumbent.monitor.dashboard;

import dev.incumbent.election.NodeReport;
import dev.incumbent.monitor.dashboard.Concern.Kind;
import dev.incumbent.monitor.dashboard.Concern.Remedy;
import dev.incumbent.monitor.health.ClusterSummary;
import dev.incumbent.monitor.health.TlsStatus;
import dev.incumbent.output.ShellWords;
import dev.incumbent.session.NodeView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Decides what is wrong with the nodes of the built-in cluster, and what fixes it. */
final class NodeRules {
  private static final String CLUSTER = "Cluster";

  private NodeRules() {}

  /** The most urgent first. */
  static List<Concern> concerns(List<NodeReport> reports, Instant now) {
    List<Concern> found = new ArrayList<>();
    Optional<ClusterSummary> cluster = ClusterSummary.of(reports);
    if (cluster.isEmpty()) {
      // The fault may be this host's, and the page already says that nothing can be read.
      return List.of();
    }
    if (cluster.get().isMajorityLost()) {
      return List.of(lostMajority(cluster.get()));
    }
    if (reports.stream().flatMap(it -> it.view().stream()).noneMatch(NodeView::quorum)) {
      found.add(
          concern(
              Kind.NO_QUORUM,
              CLUSTER,
              "No node is in contact with a majority, so no lease can be renewed.",
              "Restart the nodes that are down, and wait for a leader",
              "status --wait"));
    }
    cluster
        .get()
        .warnings()
        .forEach(it ->
            found.add(
                concern(Kind.MEMBERSHIP, CLUSTER, it + ".", "Review the members", "member list")));
    for (NodeReport report : reports) {
      String address = report.address();
      report
          .view()
          .ifPresentOrElse(
              view -> check(address, view, now, found),
              () ->
                  found.add(
                      concern(
                          Kind.NODE_DOWN,
                          address,
                          "This node does not answer.",
                          "Restart it. If it is lost permanently",
                          "member replace " + ShellWords.quote(address) + " <new-address>")));
    }
    found.sort(Comparator.comparing(Concern::kind));
    return List.copyOf(found);
  }

  private static Concern lostMajority(ClusterSummary cluster) {
    return concern(
        Kind.NO_QUORUM,
        CLUSTER,
        cluster.loss() + ". " + ClusterSummary.RECOVERY + ".",
        "To recover, stop every node and back up a survivor",
        "backup survivor.bak --data <directory>");
  }

  private static void check(String address, NodeView view, Instant now, List<Concern> found) {
    if (view.counters().getOrDefault("disk.nearly.full", 0L) > 0) {
      found.add(
          concern(
              Kind.DISK_FULL,
              address,
              "A node stops when its disk is full.",
              "Free some space, then check",
              "status"));
    }
    Optional<TlsStatus> tls = TlsStatus.of(view);
    for (String warning : tls.map(it -> it.warnings(address, now)).orElse(List.of())) {
      String sentence = Character.toUpperCase(warning.charAt(0)) + warning.substring(1) + ".";
      found.add(concern(Kind.SECURITY, address, sentence, "Then check", "status"));
    }
    if (tls.isEmpty() && view.insecure()) {
      found.add(
          concern(
              Kind.SECURITY,
              address,
              "Without TLS, anyone who can reach this node has full access.",
              "Create credentials",
              "certs init <directory>"));
    }
  }

  private static Concern concern(
      Kind kind, String subject, String detail, String advice, String arguments) {
    return new Concern(
        kind, subject, detail, List.of(new Remedy(advice, "incumbent " + arguments)));
  }
}

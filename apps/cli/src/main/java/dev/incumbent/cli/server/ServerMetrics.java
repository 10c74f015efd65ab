package dev.incumbent.cli.server;

import dev.incumbent.cli.http.PrometheusText;
import dev.incumbent.election.EndReason;
import dev.incumbent.session.NodeView;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A node's state and counters as Prometheus reads them; {@code docs/operations/monitoring.md} has the names.
 */
final class ServerMetrics {
  private static final double MILLIS_PER_SECOND = 1_000;
  private static final String NODE = "incumbent_node_";

  /** What the node counts, by the node's own name for it. */
  private enum Counted {
    GRANTS(
        "grants", "grants_total", "Leaderships granted in the cluster, as this node applied them."),
    STALE_WRITES(
        "writes.stale.refused",
        "",
        "Writes to the cluster's own storage that came with an older token, refused while this node led."),
    RENEWALS(
        "renewals.acknowledged",
        "renewals_total",
        "Renewals of leases that this node acknowledged."),
    RENEWALS_REFUSED(
        "renewals.refused", "renewals_refused_total", "Renewals of leases that this node refused."),
    SUSPICIONS_CLOSED(
        "suspicions.closed",
        "suspicions_closed_total",
        "Leaderships ended early because their client's side had closed its connections."),
    SUSPICIONS_SILENT(
        "suspicions.silent",
        "suspicions_silent_total",
        "Leaderships ended early because their client had fallen silent."),
    LATE(
        "wakeups.late",
        "late_wakeups_total",
        "Times at which this node ran too late to suspect anybody."),
    RESYNCS(
        "observers.resyncs",
        "observer_resyncs_total",
        "Observers that were too slow and began anew."),
    SNAPSHOTS_FAILED(
        "snapshots.failed", "snapshots_failed_total", "Snapshots that could not be written."),
    SESSIONS("sessions", "sessions", "Sessions in the cluster."),
    STREAMS("streams", "streams", "Streams that the node serves."),
    CLIENTS("streams.clients", "client_streams", "Connections of clients."),
    PROPOSALS("queue.proposals", "waiting_proposals", "Changes that wait for the log."),
    LOOP("queue.loop", "waiting_tasks", "Tasks that wait for the node to decide."),
    TOKENS_LEFT("tokens.left", "tokens_left", "Fencing tokens that can still be granted."),
    DISK_FREE("disk.free.bytes", "disk_free_bytes", "Room left on the disk of the data folder."),
    DISK_FULL(
        "disk.nearly.full", "disk_nearly_full", "1 while that is too little to go on for long.");

    private final String counter;
    private final String metric;
    private final String help;

    Counted(String counter, String metric, String help) {
      this.counter = counter;
      this.metric = metric.isEmpty() ? "incumbent_stale_writes_refused_total" : NODE + metric;
      this.help = help;
    }

    private void add(PrometheusText text, Map<String, Long> counters) {
      long value = counters.getOrDefault(counter, 0L);
      if (metric.endsWith("_total")) {
        text.counter(metric, help, value);
      } else if (counters.containsKey(counter)) {
        text.gauge(metric, help, value);
      }
    }
  }

  private ServerMetrics() {}

  /**
   * The metrics of a node.
   *
   * @param view empty before the node has a cluster, and while it does not answer
   */
  static PrometheusText text(Optional<NodeView> view, boolean ready) {
    PrometheusText text = new PrometheusText();
    text.gauge(NODE + "ready", "1 while it leads or follows, with a majority.", ready ? 1 : 0);
    text.gauge(
        "process_start_time_seconds",
        "When the process began, since 1970.",
        ManagementFactory.getRuntimeMXBean().getStartTime() / MILLIS_PER_SECOND);
    Runtime memory = Runtime.getRuntime();
    text.gauge(
        NODE + "heap_used_bytes",
        "Memory in use, what can be freed included.",
        memory.totalMemory() - memory.freeMemory());
    text.gauge(NODE + "heap_max_bytes", "Memory that it may use.", memory.maxMemory());
    view.ifPresent(v -> addState(text, v));
    return text;
  }

  private static void addState(PrometheusText text, NodeView view) {
    text.gauge(
        NODE + "info",
        "Always 1; the labels say which node it is.",
        1,
        "address",
        view.address(),
        "node",
        view.node(),
        "cluster",
        view.cluster());
    text.gauge(NODE + "quorum", "1 while it is in touch with a majority.", view.quorum() ? 1 : 0);
    text.gauge(NODE + "leading", "1 while it is the Raft leader, and ready.", view.ready() ? 1 : 0);
    text.gauge(NODE + "voters", "Nodes of the cluster.", view.voters().size());
    text.gauge(NODE + "term", "Raft's term.", view.term());
    text.gauge(NODE + "applied_index", "Last log entry that is applied.", view.lastApplied());
    text.gauge(NODE + "committed_index", "Last log entry that is committed.", view.lastCommitted());
    text.gauge(NODE + "snapshot_index", "Last log entry in a snapshot.", view.snapshotIndex());
    Map<String, Long> counters = view.counters();
    for (Counted counted : Counted.values()) {
      counted.add(text, counters);
    }
    text.gauge(
        NODE + "held_off_seconds",
        "Time for which a restored cluster still grants nothing.",
        counters.getOrDefault("grants.held.off.millis", 0L) / MILLIS_PER_SECOND);
    for (EndReason reason : EndReason.values()) {
      String word = reason.name().toLowerCase(Locale.ROOT);
      text.counter(
          NODE + "leadership_ends_total",
          "Leaderships that ended in the cluster, by reason, as this node applied them.",
          counters.getOrDefault("ends." + word.replace('_', '.'), 0L),
          "reason",
          word.replace('_', '-'));
    }
  }
}

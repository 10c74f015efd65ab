package dev.incumbent.cli.server;

import dev.incumbent.cluster.engine.LatencyHistogram;
import dev.incumbent.cluster.tls.TransportSecurity;
import dev.incumbent.election.EndReason;
import dev.incumbent.output.PrometheusText;
import dev.incumbent.session.NodeView;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A node's state and counters in Prometheus format. {@code docs/reference/metrics.md} lists the
 * names.
 */
final class ServerMetrics {
  private static final double MILLIS_PER_SECOND = 1_000;
  private static final double MICROS_PER_SECOND = 1_000_000;
  private static final String NODE = "incumbent_node_";

  /** Maps the node's counter names to Prometheus metrics. */
  private enum Counted {
    GRANTS(
        "grants", "grants_total", "Leaderships granted in the cluster, as applied by this node."),
    STALE_WRITES(
        "writes.stale.refused",
        "",
        "Writes to the cluster's key-value store that were rejected for a stale token "
            + "while this node was the Raft leader."),
    RENEWALS(
        "renewals.acknowledged", "renewals_total", "Lease renewals acknowledged by this node."),
    RENEWALS_REFUSED(
        "renewals.refused", "renewals_refused_total", "Lease renewals rejected by this node."),
    SUSPICIONS_CLOSED(
        "suspicions.closed",
        "suspicions_closed_total",
        "Leaderships ended early because the client's connections were closed."),
    SUSPICIONS_SILENT(
        "suspicions.silent",
        "suspicions_silent_total",
        "Leaderships ended early because the client stopped sending heartbeats."),
    LATE(
        "wakeups.late",
        "late_wakeups_total",
        "Times this node woke up too late to run failure detection."),
    RESYNCS(
        "observers.resyncs",
        "observer_resyncs_total",
        "Observers that fell behind and were resynchronized."),
    SNAPSHOTS_FAILED(
        "snapshots.failed", "snapshots_failed_total", "Snapshots that could not be written."),
    FAILURES_TOLERATED(
        "failures.tolerated",
        "failures_tolerated",
        "How many more members may fail. Only the Raft leader reports it."),
    FORMAT_LEVEL(
        "format.level", "format_level", "The format level: 1 until the first membership change."),
    SESSIONS("sessions", "sessions", "Sessions in the cluster."),
    STREAMS("streams", "streams", "Open streams on this node."),
    CLIENTS("streams.clients", "client_streams", "Open client connections."),
    PROPOSALS("queue.proposals", "waiting_proposals", "Changes waiting to be appended to the log."),
    LOOP("queue.loop", "waiting_tasks", "Tasks waiting for the node's event loop."),
    TOKENS_LEFT("tokens.left", "tokens_left", "Fencing tokens that can still be granted."),
    TLS_REQUIRED(
        TransportSecurity.REQUIRED,
        "tls_required",
        "1 if the node rejects connections without TLS."),
    PLAIN(
        TransportSecurity.PLAIN_CONNECTIONS,
        "plain_connections",
        "Accepted connections without TLS."),
    EXPIRY(
        TransportSecurity.EXPIRY,
        "certificate_expiry_timestamp_seconds",
        "When the node's certificate or its CA expires, in seconds since the Unix epoch."),
    PEER_EXPIRY(
        TransportSecurity.PEER_EXPIRY,
        "peer_certificate_expiry_timestamp_seconds",
        "The first expiry among the certificates of connected clients and peers."),
    RELOAD_FAILED(
        TransportSecurity.RELOAD_FAILED,
        "credential_reload_failed",
        "1 while the changed credential file cannot be used."),
    DISK_FREE(
        "disk.free.bytes", "disk_free_bytes", "Free space on the disk of the data directory."),
    DISK_SLOW("disk.too.slow", "disk_too_slow", "1 while syncs are too slow for Raft elections."),
    DISK_FULL(
        "disk.nearly.full",
        "disk_nearly_full",
        "1 if the disk of the data directory is nearly full.");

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
    text.gauge(
        NODE + "ready",
        "1 if the node can reach a majority, and leads or has caught up.",
        ready ? 1 : 0);
    text.gauge(
        "process_start_time_seconds",
        "Start time of the process, in seconds since the Unix epoch.",
        ManagementFactory.getRuntimeMXBean().getStartTime() / MILLIS_PER_SECOND);
    Runtime memory = Runtime.getRuntime();
    text.gauge(
        NODE + "heap_used_bytes",
        "Heap in use, including garbage.",
        memory.totalMemory() - memory.freeMemory());
    text.gauge(NODE + "heap_max_bytes", "Maximum heap size.", memory.maxMemory());
    view.ifPresent(v -> addState(text, v));
    view.ifPresent(v -> addLatencies(text, v.counters()));
    return text;
  }

  private static void addLatencies(PrometheusText text, Map<String, Long> counters) {
    addHistogram(
        text,
        NODE + "commit_duration_seconds",
        "Time from proposing a log entry to applying it, while this node is the Raft leader.",
        suffix -> counters.getOrDefault(LatencyHistogram.COMMIT + suffix, 0L));
    addHistogram(
        text,
        NODE + "disk_sync_duration_seconds",
        "Time to write and sync a batch of log entries.",
        suffix -> counters.getOrDefault(LatencyHistogram.DISK_SYNC + suffix, 0L));
  }

  private static void addHistogram(
      PrometheusText text, String name, String help, Function<String, Long> counter) {
    SortedMap<Double, Long> buckets = new TreeMap<>();
    for (int micros : LatencyHistogram.BOUNDS_MICROS) {
      buckets.put(micros / MICROS_PER_SECOND, counter.apply(".le." + micros));
    }
    text.histogram(
        name,
        help,
        buckets,
        counter.apply(".count"),
        counter.apply(".sum.micros") / MICROS_PER_SECOND);
  }

  private static void addState(PrometheusText text, NodeView view) {
    text.gauge(
        NODE + "info",
        "Always 1. The labels identify the node.",
        1,
        "address",
        view.address(),
        "node",
        view.node(),
        "cluster",
        view.cluster());
    text.gauge(NODE + "quorum", "1 if the node can reach a majority.", view.quorum() ? 1 : 0);
    text.gauge(
        NODE + "leading", "1 if the node is the Raft leader and is ready.", view.ready() ? 1 : 0);
    text.gauge(NODE + "voters", "Voting nodes in the cluster.", view.voters().size());
    text.gauge(
        NODE + "version_info",
        "Always 1. The label is the release version.",
        1,
        "version",
        view.version().orElse(""));
    text.gauge(NODE + "term", "The current Raft term.", view.term());
    text.gauge(NODE + "applied_index", "Index of the last applied log entry.", view.lastApplied());
    text.gauge(
        NODE + "committed_index", "Index of the last committed log entry.", view.lastCommitted());
    text.gauge(
        NODE + "snapshot_index",
        "Index of the last log entry in a snapshot.",
        view.snapshotIndex());
    Map<String, Long> counters = view.counters();
    for (Counted counted : Counted.values()) {
      counted.add(text, counters);
    }
    text.gauge(
        NODE + "held_off_seconds",
        "Time left until a restored cluster starts to grant leaderships.",
        counters.getOrDefault("grants.held.off.millis", 0L) / MILLIS_PER_SECOND);
    for (EndReason reason : EndReason.values()) {
      String word = reason.name().toLowerCase(Locale.ROOT);
      text.counter(
          NODE + "leadership_ends_total",
          "Leaderships ended in the cluster, by reason, as applied by this node.",
          counters.getOrDefault("ends." + word.replace('_', '.'), 0L),
          "reason",
          word.replace('_', '-'));
    }
  }
}

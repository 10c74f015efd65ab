package dev.incumbent.monitor.format;

import dev.incumbent.election.NodeReport;
import dev.incumbent.monitor.health.TlsStatus;
import dev.incumbent.output.Output;
import dev.incumbent.session.NodeView;

/** Formats a node's state as text. */
public final class NodeText {
  private static final int BITS_OF_MIB = 20;

  private NodeText() {}

  /** One line per node. */
  public static String line(NodeReport report) {
    return report.address()
        + "  "
        + report
            .view()
            .map(NodeText::view)
            .orElseGet(() -> "no answer: " + report.failure().map(f -> f.message()).orElse(""));
  }

  /** A node whose disk is full stops. */
  private static String disk(NodeView view) {
    boolean full = view.counters().getOrDefault("disk.nearly.full", 0L) > 0;
    long mebibytes = view.counters().getOrDefault("disk.free.bytes", 0L) >> BITS_OF_MIB;
    return full ? "  DISK NEARLY FULL: " + mebibytes + " MiB left" : "";
  }

  private static String view(NodeView view) {
    return Output.word(view.role())
        + (view.ready() ? " (ready)" : "")
        + "  term "
        + view.term()
        + "  applied "
        + view.lastApplied()
        + "  committed "
        + view.lastCommitted()
        + "  snapshot "
        + view.snapshotIndex()
        + "  "
        + (view.quorum() ? "quorum" : "NO QUORUM")
        + (view.insecure() ? "  INSECURE NETWORK" : "")
        + TlsStatus.of(view).map(tls -> "  " + tls.text()).orElse("")
        + disk(view)
        + "  version "
        + view.version().orElse("unknown")
        + "  node "
        + view.node();
  }
}

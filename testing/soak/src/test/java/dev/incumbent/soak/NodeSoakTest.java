package dev.incumbent.soak;

import static java.util.stream.Collectors.joining;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.FencedStore;
import dev.incumbent.hosts.Ports;
import dev.incumbent.session.NodeView;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The three nodes of a cluster, with their default limits. The second phase fills the log until
 * every node has written a snapshot and purged it, so its points are all just after a purge.
 */
@Tag("soak")
@Tag("long")
@Timeout(value = Soak.TIMEOUT_DAYS, unit = TimeUnit.DAYS)
final class NodeSoakTest {
  private static final Bytes VALUE = Bytes.copyOf(new byte[64 << 10]);
  private static final int SESSIONS_PER_PURGE = 16;

  private static final String LOG = "the log is purged after 100,000 entries or 64 MB";

  /** Of a cached log entry. An idle cluster also appends entries. */
  private static final String ENTRY_TYPES =
      "org.apache.ratis.*|.*(SkipListMap\\$.*|ConcurrentHashMap\\$Node|\\.Long)|\\[B";

  private static final Bound FILES = Bound.atMost(96 << 20, "node-.: stored bytes", LOG);
  private static final Bound MARKERS =
      Bound.atMost(33_000, "node-.: instances of .*RandomId", "StartsFile keeps 32,768 markers");

  private final List<Integer> ports = Ports.free(3);
  private final List<Integer> httpPorts = Ports.free(3);
  private final String peers = ports.stream().map(it -> "127.0.0.1:" + it).collect(joining(","));
  private final List<Subject> nodes = new ArrayList<>();

  @Test
  void doesNotGrow() throws Exception {
    try (Soak soak = new Soak("node")) {
      for (int node = 0; node < ports.size(); node++) {
        String server =
            "server --bootstrap --data data --peers %s --listen 127.0.0.1:%d --raft-port %d --http 127.0.0.1:%d"
                .formatted(peers, ports.get(node), Ports.free(), httpPorts.get(node));
        nodes.add(soak.incumbent("node-" + node, server));
      }
      awaitPages("/ready");
      try (Coordinator client = connect()) {
        Actions.leadAndDelete(
            client,
            "service",
            leadership -> {
              soak.idle(
                  MARKERS,
                  FILES,
                  Bound.perSecond(10, "node-.: instances of (" + ENTRY_TYPES + ")", LOG),
                  Bound.atMost(2_000_000, "node-.: live objects", LOG),
                  Bound.atMost(100 << 20, "node-.: live bytes", LOG));
              soak.repeat(
                  "purges",
                  1,
                  number -> fillLog(client, FencedStore.Writer.of(leadership), number),
                  MARKERS,
                  FILES,
                  Bound.perCycle(16_000, "node-.: log bytes", "logs each deletion"));
            });
      }

      soak.assertNoGrowth();
    }
  }

  private void fillLog(Coordinator client, FencedStore.Writer writer, long purge) throws Exception {
    long applied = views(client).stream().mapToLong(NodeView::lastApplied).max().orElseThrow();
    for (int session = 0; session < SESSIONS_PER_PURGE; session++) {
      try (Coordinator visitor = connect()) {
        Actions.leadAndDelete(
            visitor, "order-" + purge + "-" + session, _ -> awaitPages("/metrics"));
      }
    }
    while (views(client).stream().anyMatch(it -> it.snapshotIndex() <= applied)) {
      for (int write = 0; write < 16; write++) {
        Await.answer(client.store().put(writer, "state", VALUE, OptionalLong.empty()));
      }
    }
  }

  private List<NodeView> views(Coordinator client) {
    List<NodeView> views = new ArrayList<>();
    Await.until(
        "every node answers",
        () -> {
          views.clear();
          client.nodes().forEach(it -> it.view().ifPresent(views::add));
          return views.size() == nodes.size();
        });
    return views;
  }

  private void awaitPages(String path) {
    for (int node = 0; node < nodes.size(); node++) {
      Actions.awaitPage(nodes.get(node), httpPorts.get(node), path, "");
    }
  }

  private Coordinator connect() {
    return Coordinators.connect("incumbent://" + peers, Soak.CLIENT);
  }
}

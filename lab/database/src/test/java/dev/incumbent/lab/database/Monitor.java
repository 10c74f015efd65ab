package dev.incumbent.lab.database;

import com.fasterxml.jackson.databind.JsonNode;
import dev.incumbent.hosts.Ports;
import dev.incumbent.lab.database.Ledger.Entry;
import dev.incumbent.lab.database.QueueLedger.Write;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Collects what the replicas have done, and what they and the exporter report. Thread-safe. */
final class Monitor {
  static final String EXPORTER = "exporter";

  /** The problem of a process that cannot use the coordinator. It names no particular work. */
  static final String OUTAGE = "outage";

  private static final Path ALERTS =
      Path.of("../../apps/cli/src/dist/prometheus/elections.rules.yml");

  /** A paused or dead replica stops reporting after this time. */
  private static final int TIMEOUT_MILLIS = 5_000;

  /** A problem. Its name is an election, a shard group, or {@code jobs} for all jobs. */
  record Report(String source, String problem, String name, String cause) {
    @Override
    public String toString() {
      return String.join(" ", source, problem, name, cause).strip();
    }
  }

  record Sample(long atMillis, List<Report> reports) {}

  private record Health(long atMillis, JsonNode details) {}

  final String exporterAddress = "127.0.0.1:" + Ports.free();

  private final String alertRules = Files.readString(ALERTS);
  private final Queue<Entry> started = new ConcurrentLinkedQueue<>();
  private final Queue<Entry> committed = new ConcurrentLinkedQueue<>();
  private final Queue<Write> queued = new ConcurrentLinkedQueue<>();
  private final Queue<String> closed = new ConcurrentLinkedQueue<>();
  private final Map<String, Health> health = new ConcurrentSkipListMap<>();
  private final Queue<String> threadFailures = new ConcurrentLinkedQueue<>();

  Monitor() throws IOException {}

  /** Takes a line of a process's output. */
  void accept(String process, String line) {
    String[] parts = line.split(" ", 2);
    try {
      switch (parts[0]) {
        case "started" -> started.add(ShopControl.JSON.readValue(parts[1], Entry.class));
        case "committed" -> committed.add(ShopControl.JSON.readValue(parts[1], Entry.class));
        case "queued" -> queued.add(ShopControl.JSON.readValue(parts[1], Write.class));
        case "closed" -> closed.add(process);
        case "health" ->
            health.put(
                process,
                new Health(
                    System.currentTimeMillis(),
                    ShopControl.JSON.readTree(parts[1]).required("details")));
        case "no-thread" -> threadFailures.add(process);
        default -> {}
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether the replica has failed to start the thread that it was last asked for. */
  boolean takeThreadFailure(String replica) {
    return threadFailures.remove(replica);
  }

  boolean hasHealth(String replica) {
    return health.containsKey(replica);
  }

  /** The calls that have started. Each could have had an effect outside the database. */
  List<Entry> started() {
    return List.copyOf(started);
  }

  /** The calls whose commit the database has acknowledged. */
  List<Entry> committed() {
    return List.copyOf(committed);
  }

  /** The writes of the queue's callers and handlers whose commit it has acknowledged. */
  List<Write> queued() {
    return List.copyOf(queued);
  }

  /** Whether the replica has placed its last order. */
  boolean hasClosed(String replica) {
    return closed.contains(replica);
  }

  Sample sample() {
    List<Report> reports = new ArrayList<>();
    scrape().lines().forEach(line -> alertFor(line).ifPresent(reports::add));
    long now = System.currentTimeMillis();
    health.forEach((replica, latest) -> {
      if (now - latest.atMillis() < TIMEOUT_MILLIS) {
        reports.addAll(reportsOf(replica, latest.details()));
      }
    });
    return new Sample(now, reports);
  }

  private static List<Report> reportsOf(String replica, JsonNode details) {
    List<Report> reports = new ArrayList<>();
    String coordinator = details.required("coordinator").asText();
    if (details.has("why") || !coordinator.equals("available")) {
      reports.add(new Report(replica, OUTAGE, "", details.path("why").asText(coordinator)));
    }
    for (JsonNode it : details.path("problems")) {
      reports.add(
          new Report(
              replica,
              it.required("problem").asText(),
              it.required("name").asText(),
              it.required("cause").asText()));
    }
    return reports;
  }

  /** A metric counts only if a shipped alert covers it. */
  private Optional<Report> alertFor(String metric) {
    String problem = label(metric, "problem");
    if (metric.startsWith("incumbent_election_problem")
        && alertRules.contains("problem=\"" + problem + "\"")) {
      String name = label(metric, label(metric, "kind").equals("member") ? "group" : "election");
      return Optional.of(new Report(EXPORTER, problem, name, ""));
    } else if (metric.startsWith("incumbent_exporter_coordinator_up 0")) {
      return Optional.of(new Report(EXPORTER, OUTAGE, "", ""));
    } else if (metric.startsWith("incumbent_exporter_job_table_up 0")) {
      return Optional.of(new Report(EXPORTER, "unreadable", "jobs", ""));
    } else if (metric.startsWith(
        "incumbent_election_standbys{election=\"" + Shop.SERVICE + "\"} 1")) {
      // No alert covers this, and it explains no stall. But every replica has to campaign again.
      return Optional.of(new Report(EXPORTER, "no-standby", Shop.SERVICE, "only one of two"));
    } else if (metric.startsWith("up 0")) {
      return Optional.of(new Report(EXPORTER, "missing", "", ""));
    }
    return Optional.empty();
  }

  private static String label(String metric, String name) {
    Matcher value = Pattern.compile(name + "=\"(.*?)\"").matcher(metric);
    return value.find() ? value.group(1) : "";
  }

  private String scrape() {
    try {
      URLConnection http =
          URI.create("http://" + exporterAddress + "/metrics").toURL().openConnection();
      http.setConnectTimeout(TIMEOUT_MILLIS);
      http.setReadTimeout(TIMEOUT_MILLIS);
      try (InputStream body = http.getInputStream()) {
        return new String(body.readAllBytes(), StandardCharsets.UTF_8);
      }
    } catch (IOException _) {
      // As Prometheus records a failed scrape.
      return "up 0";
    }
  }
}

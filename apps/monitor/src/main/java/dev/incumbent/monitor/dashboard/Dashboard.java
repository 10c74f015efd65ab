package dev.incumbent.monitor.dashboard;

import com.google.gson.JsonObject;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.NodeReport;
import dev.incumbent.monitor.health.ElectionHealth;
import dev.incumbent.monitor.health.HealthReport;
import dev.incumbent.monitor.health.TimedRead;
import dev.incumbent.monitor.read.ElectionMonitor;
import dev.incumbent.monitor.read.JobMonitor.JobOverview;
import dev.incumbent.monitor.read.JobSource;
import dev.incumbent.monitor.read.OutageLog;
import dev.incumbent.output.HttpPage;
import dev.incumbent.output.Output;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.Coordinators;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The dashboard's files and data. Requests are answered from the last complete read and never call
 * the coordinator or the job database, so their load has a bound, however many pages are open.
 *
 * <p>Thread-safe.
 *
 * <p>It stores nothing, and creates no database, table or cluster id. Timelines come from each
 * election's history, with the wall-clock times of the hosts that recorded them. If a read fails,
 * the page shows the cause and the age of its data. If only the job database fails, the elections
 * stay live.
 *
 * <p>The page shows the 50 most urgent causes, the node warnings of {@code incumbent status}, and
 * each job's newest 20 runs, and the table's newest 1,000 failures that match a search. An election
 * without a leader and without a problem counts as idle. Commands quote names for a POSIX shell,
 * and have a placeholder for a URL with credentials or settings.
 */
public final class Dashboard implements AutoCloseable {
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");
  private static final List<String> FILES =
      List.of(
          "style.css",
          "icon.svg",
          "main.js",
          "dom.js",
          "place.js",
          "parts.js",
          "attention.js",
          "elections.js",
          "election.js",
          "jobs.js",
          "queues.js",
          "failures.js",
          "shards.js",
          "locks.js",
          "nodes.js");

  /**
   * What to read, and how often.
   *
   * @param interval the least pause between two reads
   */
  public record Settings(CoordinatorUri coordinator, String prefix, Duration interval) {
    public Settings {
      ElectionMonitor.requireInterval(interval);
    }

    /** All elections. Stores that bill requests have longer leases, and are read less often. */
    public static Settings of(String uri) {
      return new Settings(
          CoordinatorUri.of(uri), "", Coordinators.defaultTtl(uri).multipliedBy(2).dividedBy(5));
    }

    boolean hasNodes() {
      return coordinator.scheme().equals("incumbent");
    }
  }

  private final Coordinator coordinator;
  private final Settings settings;
  private final Output output;
  private final ElectionMonitor monitor;
  private final DemandPoller electionPoller;
  private final DemandPoller nodePoller;
  private final Optional<DashboardJobs> jobs;
  private final JobViews jobViews;
  private volatile Optional<TimedRead<ElectionHealth>> elections = Optional.empty();
  private volatile Map<String, String> unreadable = Map.of();
  private volatile LeaseWaits waits = LeaseWaits.NONE;
  private volatile Optional<TimedRead<NodeReport>> nodes = Optional.empty();

  /** A dashboard without a job database. */
  public Dashboard(Coordinator coordinator, Settings settings, Output output) {
    this(coordinator, Optional.empty(), settings, output);
  }

  /** Reads nothing until a page is opened. The caller closes the coordinator. */
  public Dashboard(
      Coordinator coordinator, Optional<JobSource> jobs, Settings settings, Output output) {
    this.coordinator = coordinator;
    this.settings = settings;
    this.output = output;
    // A slow read is followed by an equally long pause.
    Duration maxAge = settings.interval().plus(ElectionMonitor.SLOW_READ.multipliedBy(2));
    this.monitor = new ElectionMonitor(coordinator, settings.prefix(), maxAge);
    // Separately, because a silent node delays its report until the timeout.
    this.electionPoller =
        new DemandPoller(
            "incumbent-ui-elections",
            settings.interval(),
            this::readElections,
            new OutageLog(output, "the elections", "the coordinator"));
    this.nodePoller =
        new DemandPoller(
            "incumbent-ui-nodes",
            settings.interval(),
            this::readNodes,
            new OutageLog(output, "the nodes", "the nodes' status"));
    this.jobs = jobs.map(it -> new DashboardJobs(it, settings.interval(), output));
    this.jobViews = new JobViews(this.jobs, this::redact);
  }

  private Optional<String> readElections() {
    long startNanos = System.nanoTime();
    ElectionMonitor.Overview read = monitor.refresh();
    if (read.problem().isEmpty()) {
      elections = read.report().map(it -> new TimedRead<>(it.elections(), it.at(), startNanos));
      unreadable = read.unreadable();
      read.report().ifPresent(it -> waits = waits.next(it.elections(), it.at()));
      return Optional.empty();
    }
    return monitor.overview().problem().map(this::redact);
  }

  private Optional<String> readNodes() {
    nodes = Optional.of(TimedRead.of(coordinator::nodes));
    return Optional.empty();
  }

  /** Starts one read without a page, so that a wrong address or password is reported early. */
  public void probe() {
    electionPoller.demand();
    jobs.ifPresent(DashboardJobs::overview);
  }

  /** The pages, by path. */
  public Map<String, HttpPage.Route> pages() {
    Map<String, HttpPage.Route> pages = new HashMap<>();
    pages.put("/", file("index.html"));
    FILES.forEach(name -> pages.put("/" + name, file(name)));
    pages.put("/data/attention", data((views, _) -> views.attention()));
    pages.put("/data/elections", data(DashboardViews::elections));
    pages.put(
        "/data/election",
        data((views, query) ->
            views.election(query.getOrDefault("name", ""), jobViews::addHistory)));
    pages.put(
        "/data/jobs",
        withQueues(
            (views, queues, query) -> queues.addTo(views.jobs(query, jobViews::addRuns), query)));
    pages.put(
        "/data/queue",
        withQueues((_, queues, query) -> queues.page(query.getOrDefault("name", ""))));
    pages.put(
        "/data/failures",
        withQueues((views, queues, query) ->
            queues.addTo(
                new FailureViews(jobViews, views.all(), query).page(settings.prefix()), query)));
    pages.put("/data/group", data((views, query) -> views.group(query.getOrDefault("name", ""))));
    pages.put("/data/nodes", data((views, _) -> views.nodes(this::redact)));
    return pages;
  }

  private static HttpPage.Route file(String name) {
    try (InputStream in = Objects.requireNonNull(Dashboard.class.getResourceAsStream(name), name)) {
      String type = Objects.requireNonNull(TYPES.get(name.substring(name.indexOf('.') + 1)));
      HttpPage page = HttpPage.of(type, new String(in.readAllBytes(), StandardCharsets.UTF_8));
      return _ -> page;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private HttpPage.Route data(BiFunction<DashboardViews, Map<String, String>, JsonObject> view) {
    return withQueues((views, _, query) -> view.apply(views, query));
  }

  private interface PageData {
    JsonObject of(DashboardViews views, QueueViews queues, Map<String, String> query);
  }

  private HttpPage.Route withQueues(PageData view) {
    return query -> {
      // Read the state first, so that it never marks older data as live.
      JsonObject status = state();
      JobOverview overview = jobs.map(DashboardJobs::overview).orElse(JobOverview.NONE);
      Optional<TimedRead<ElectionHealth>> read = elections;
      Optional<TimedRead<NodeReport>> reports = nodes;
      Instant at = read.map(TimedRead::at).orElseGet(Instant::now);
      Optional<JobSource> source = jobs.map(DashboardJobs::source);
      DashboardViews views =
          new DashboardViews(
              new HealthReport(read.map(TimedRead::values).orElse(List.of()), at)
                  .withTable(overview.read(), settings.prefix()),
              it -> new ElectionConcerns(it, source, waits, at).concerns(),
              reports.map(TimedRead::values).orElse(List.of()),
              at);
      unreadable.forEach((name, cause) -> views.addUnreadable(name, redact(cause)));
      QueueViews queues =
          new QueueViews(
              overview.queues().judge(views.all(), settings.prefix()), jobs, this::redact);
      queues.queues().forEach(it -> views.addQueue(queues.concerns(it)));
      status.add("queues", queues.status(overview, views.all()));
      status.add("jobs", jobViews.status(overview));
      status.addProperty("readAtMillis", read.map(it -> it.at().toEpochMilli()).orElse(null));
      status.addProperty("ageMillis", read.map(TimedRead::ageMillis).orElse(null));
      status.addProperty("nodesAgeMillis", reports.map(TimedRead::ageMillis).orElse(null));
      status.add("counts", views.counts());
      JsonObject reply = view.of(views, queues, query);
      reply.add("status", status);
      return HttpPage.of("application/json", reply.toString());
    };
  }

  private JsonObject state() {
    DemandPoller.Outcome outcome = electionPoller.demand();
    boolean current = outcome.current();
    Optional<String> problem =
        outcome.problem().or(() -> monitor.overview().problem().filter(_ -> current));
    JsonObject status = new JsonObject();
    if (settings.hasNodes()) {
      status.addProperty(
          "nodesProblem", nodePoller.demand().problem().map(this::redact).orElse(null));
    }
    status.addProperty("state", problem.isPresent() ? "lost" : current ? "live" : "reading");
    status.addProperty("problem", problem.map(this::redact).orElse(null));
    status.addProperty("coordinator", redact(settings.coordinator().toString()));
    status.addProperty("prefix", settings.prefix());
    status.addProperty("hasNodes", settings.hasNodes());
    status.addProperty("suspects", coordinator.capabilities().suspects());
    return status;
  }

  private String redact(String message) {
    return output.redact(settings.coordinator().redact(message));
  }

  @Override
  public void close() {
    electionPoller.close();
    nodePoller.close();
    jobs.ifPresent(DashboardJobs::close);
  }
}

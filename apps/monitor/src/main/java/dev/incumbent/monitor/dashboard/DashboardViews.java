package dev.incumbent.monitor.dashboard;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.NodeReport;
import dev.incumbent.election.Read;
import dev.incumbent.jobs.JobSummary;
import dev.incumbent.jobs.RunQueries;
import dev.incumbent.monitor.dashboard.Concern.Remedy;
import dev.incumbent.monitor.format.HealthOutput;
import dev.incumbent.monitor.format.Json;
import dev.incumbent.monitor.format.LockOutput;
import dev.incumbent.monitor.health.ClusterSummary;
import dev.incumbent.monitor.health.ElectionHealth;
import dev.incumbent.monitor.health.ElectionHealth.Kind;
import dev.incumbent.monitor.health.ElectionHealth.Problem;
import dev.incumbent.monitor.health.LockEntry;
import dev.incumbent.monitor.health.RecentError;
import dev.incumbent.output.Output;
import dev.incumbent.spi.Secrets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The data of each view, as JSON. Only the dashboard's own scripts read it, so it may change.
 *
 * <p>Fences are listed by name only for predecessors that may still write, because for the leader
 * the coordinator reports only whether it has claimed them.
 */
final class DashboardViews {
  private static final int PAGE_SIZE = 50;
  private static final int MAX_SUBJECTS = 8;
  private static final Map<String, Predicate<DashboardRow>> FILTERS =
      Map.of(
          "all", _ -> true,
          "attention", it -> !it.concerns().isEmpty(),
          "services", it -> it.kind() == Kind.SERVICE,
          "jobs", it -> it.kind() == Kind.JOB,
          "shards", it -> it.kind() == Kind.SHARD,
          "locks", it -> it.kind() == Kind.LOCK || it.kind() == Kind.STRIPE);

  private static final Map<String, Predicate<ElectionHealth>> JOB_STATES =
      Map.of(
          "all", _ -> true,
          "attention", it -> !it.problems().isEmpty(),
          "failed", it -> it.problems().contains(Problem.FAILED),
          "retrying", it -> it.problems().contains(Problem.RETRYING),
          "overdue", it -> it.problems().contains(Problem.OVERDUE),
          "paused", it -> it.problems().contains(Problem.PAUSED),
          "running", it -> it.job().flatMap(JobSummary::runningOn).isPresent());

  private record Affected(DashboardRow row, Concern concern) {}

  private final List<ElectionHealth> elections;
  private final Function<ElectionHealth, List<Concern>> explain;
  private final List<DashboardRow> rows;
  private final List<List<Affected>> causes;
  private final List<NodeReport> nodes;
  private final List<Concern> nodeConcerns;
  private final List<Concern> unreadable = new ArrayList<>();
  private final List<Concern> queueConcerns = new ArrayList<>();
  private final Instant at;

  DashboardViews(
      List<ElectionHealth> elections,
      Function<ElectionHealth, List<Concern>> explain,
      List<NodeReport> nodes,
      Instant at) {
    this.at = at;
    this.elections = elections;
    this.explain = explain;
    this.rows = DashboardRow.of(elections, explain);
    this.causes =
        Concern.byCause(
            rows.stream().flatMap(row -> row.concerns().stream().map(it -> new Affected(row, it))),
            Affected::concern);
    this.nodes = nodes;
    this.nodeConcerns = NodeRules.concerns(nodes, Instant.now());
  }

  /** Names an entry of the store that is not among the elections. */
  void addUnreadable(String name, String cause) {
    if (unreadable.size() < PAGE_SIZE) {
      unreadable.add(new Concern(Concern.Kind.UNREADABLE_ENTRY, name, cause, List.of()));
    }
  }

  void addQueue(List<Concern> concerns) {
    queueConcerns.addAll(concerns);
    queueConcerns.sort(Comparator.comparing(Concern::kind));
  }

  /** The concerns whose subject has no row. */
  private List<Concern> otherConcerns() {
    return Stream.of(nodeConcerns, unreadable, queueConcerns).flatMap(List::stream).toList();
  }

  JsonObject counts() {
    JsonObject counts = new JsonObject();
    FILTERS.forEach((name, it) -> counts.addProperty(name, rows.stream().filter(it).count()));
    List<List<ElectionHealth>> entries = LockEntry.fold(elections, ElectionHealth::entryName);
    counts.addProperty("elections", entries.size());
    counts.addProperty(
        "led",
        entries.stream()
            .filter(all -> all.stream().anyMatch(it -> it.leader().isPresent()))
            .count());
    counts.addProperty(
        "idle",
        entries.stream().filter(all -> all.stream().allMatch(ElectionHealth::isIdle)).count());
    counts.addProperty(
        "unknownJobs", elections.stream().filter(ElectionHealth::hasUnknownRuns).count());
    counts.addProperty("concerns", otherConcerns().size() + causes.size());
    counts.addProperty(
        "critical",
        Stream.concat(otherConcerns().stream(), causes.stream().map(it -> it.getFirst().concern()))
            .filter(it -> it.kind().critical)
            .count());
    return counts;
  }

  JsonObject attention() {
    JsonObject view = new JsonObject();
    view.add("nodeConcerns", concerns(otherConcerns()));
    view.add("concerns", array(causes.stream().limit(PAGE_SIZE).map(DashboardViews::cause)));
    return view;
  }

  /** The remedies and the due time are those of the first subject. */
  private static JsonObject cause(List<Affected> all) {
    Set<String> names = new HashSet<>();
    List<Affected> affected = all.stream().filter(it -> names.add(it.row().name())).toList();
    JsonObject object = concern(affected.getFirst().concern());
    object.addProperty("affected", affected.size());
    object.add(
        "subjects", array(affected.stream().limit(MAX_SUBJECTS).map(DashboardViews::subject)));
    return object;
  }

  private static JsonObject subject(Affected affected) {
    JsonObject subject = new JsonObject();
    subject.addProperty("name", affected.row().name());
    subject.addProperty("isGroup", affected.row().isGroup());
    subject.addProperty("extent", affected.row().extent(affected.concern()).orElse(null));
    return subject;
  }

  JsonObject elections(Map<String, String> query) {
    return page(query, search(query).filter(filter(FILTERS, query)).toList(), this::row);
  }

  /**
   * @param addRuns adds the runs of the page's jobs to the view
   */
  JsonObject jobs(Map<String, String> query, BiConsumer<JsonObject, List<ElectionHealth>> addRuns) {
    List<DashboardRow> jobs = search(query).filter(it -> it.kind() == Kind.JOB).toList();
    Predicate<ElectionHealth> state = filter(JOB_STATES, query);
    List<ElectionHealth> shown = new ArrayList<>();
    JsonObject view =
        page(
            query,
            jobs.stream().filter(it -> state.test(it.elections().getFirst())).toList(),
            it -> {
              shown.add(it.elections().getFirst());
              return row(it);
            });
    addRuns.accept(view, shown);
    JsonObject counts = new JsonObject();
    JOB_STATES.forEach((name, test) ->
        counts.addProperty(
            name, jobs.stream().map(it -> it.elections().getFirst()).filter(test).count()));
    view.add("states", counts);
    return view;
  }

  List<ElectionHealth> all() {
    return elections;
  }

  /** The rows in which a name, a leader, or a problem's error or result contains the search. */
  private Stream<DashboardRow> search(Map<String, String> query) {
    String text = searchText(query);
    return rows.stream().filter(it -> contains(it, text));
  }

  static String typedText(Map<String, String> query) {
    return query.getOrDefault("q", "").strip();
  }

  static String searchText(Map<String, String> query) {
    return typedText(query).toLowerCase(Locale.ROOT);
  }

  private static <T> T filter(Map<String, T> filters, Map<String, String> query) {
    T filter = filters.get(query.getOrDefault("show", "all"));
    if (filter == null) {
      throw new IllegalArgumentException(
          "the address is invalid: expected show="
              + String.join(", ", new TreeMap<>(filters).keySet()));
    }
    return filter;
  }

  /** The page of the matches that the parameter {@code page} names. */
  static <T> JsonObject page(
      Map<String, String> query, List<T> matches, Function<T, JsonObject> render) {
    String wanted = query.getOrDefault("page", "1");
    if (!wanted.matches("[1-9][0-9]{0,8}")) {
      throw new IllegalArgumentException("the address is invalid: expected a page from 1");
    }
    int pages = Math.max(1, (matches.size() + PAGE_SIZE - 1) / PAGE_SIZE);
    int page = Math.min(Integer.parseInt(wanted), pages);
    JsonObject view = new JsonObject();
    view.addProperty("matches", matches.size());
    view.addProperty("page", page);
    view.addProperty("pages", pages);
    view.add(
        "rows", array(matches.stream().skip((page - 1L) * PAGE_SIZE).limit(PAGE_SIZE).map(render)));
    return view;
  }

  private boolean contains(DashboardRow row, String text) {
    return contains(row.name(), text)
        || row.elections().stream()
            .anyMatch(it ->
                contains(it.name(), text)
                    || leader(it).filter(name -> contains(name, text)).isPresent()
                    || errors(it).anyMatch(error -> contains(error, text)));
  }

  static boolean contains(String value, String searchText) {
    return value.toLowerCase(Locale.ROOT).contains(searchText);
  }

  private Stream<String> errors(ElectionHealth election) {
    Optional<JobSummary.Outcome> last = election.job().flatMap(JobSummary::lastResult);
    return Stream.of(
            last.map(it -> Secrets.mask(it.error())),
            last.filter(_ -> !election.problems().isEmpty()).map(RunQueries::resultWords),
            RecentError.of(election, at).map(RecentError::text))
        .flatMap(Optional::stream);
  }

  private static Optional<String> leader(ElectionHealth election) {
    return election.leader().map(it -> it.candidate().value());
  }

  private JsonObject row(DashboardRow from) {
    JsonObject row = new JsonObject();
    row.addProperty("name", from.name());
    row.add("concerns", concerns(from.concerns()));
    LockEntry.of(from.elections(), at).ifPresent(it -> row.add("locks", LockOutput.usage(it)));
    if (from.isGroup() && from.kind() == Kind.STRIPE) {
      row.addProperty("kind", LockEntry.GROUP_KIND);
      return row;
    }
    if (from.isGroup()) {
      JsonObject owners = new JsonObject();
      List<ElectionHealth> shards = from.shards();
      shards.stream()
          .flatMap(it -> leader(it).stream())
          .collect(Collectors.groupingBy(it -> it, TreeMap::new, Collectors.counting()))
          .forEach(owners::addProperty);
      row.addProperty("kind", "group");
      row.addProperty("shards", shards.size());
      row.add("owners", owners);
      return row;
    }
    ElectionHealth it = from.elections().getFirst();
    row.addProperty("kind", Output.word(it.kind()));
    row.addProperty("leader", leader(it).orElse(null));
    row.addProperty("token", it.leader().map(holder -> holder.token().value()).orElse(null));
    row.addProperty("renewalAgeMillis", it.renewalAge().map(Duration::toMillis).orElse(null));
    row.addProperty("standbys", it.standbys());
    row.add("job", it.job().map(HealthOutput::json).orElse(null));
    row.addProperty("inTable", it.row().isPresent());
    row.addProperty("unknownRuns", it.hasUnknownRuns());
    return row;
  }

  /** An empty object if there is no such election. */
  JsonObject election(String name, BiConsumer<JsonObject, ElectionHealth> addHistory) {
    JsonObject view = new JsonObject();
    for (ElectionHealth it : elections) {
      if (it.name().equals(name)) {
        view.add("row", row(new DashboardRow(name, false, List.of(it), explain.apply(it))));
        view.add("detail", detail(it));
        it.shard().ifPresent(shard -> view.add("group", group(shard.group())));
        it.job().ifPresent(_ -> addHistory.accept(view, it));
      }
    }
    return view;
  }

  private static JsonObject detail(ElectionHealth election) {
    JsonObject detail =
        HealthOutput.json(election, new Read<>(election, 0, true, OptionalLong.empty()));
    List<ElectionView.Past> history = election.view().history();
    for (int i = 0; i < history.size(); i++) {
      JsonObject past = detail.getAsJsonArray("history").get(i).getAsJsonObject();
      past.addProperty("unplanned", election.isUnplanned(history.get(i)));
    }
    return detail;
  }

  /** An empty object if there is no such group. */
  JsonObject group(String name) {
    JsonObject view = new JsonObject();
    for (DashboardRow it : rows) {
      if (it.isGroup() && it.name().equals(name)) {
        view.add("row", row(it));
        view.add("shards", array(it.shards().stream().map(DashboardViews::shard)));
        it.elections()
            .getFirst()
            .lockGroup()
            .map(group -> Remedy.of("", "show", group, "--key <key>").command())
            .ifPresent(command -> view.addProperty("findKey", command));
      }
    }
    return view;
  }

  private static JsonObject shard(ElectionHealth election) {
    JsonObject shard = new JsonObject();
    shard.addProperty("name", election.name());
    shard.addProperty("number", election.shard().orElseThrow().number());
    shard.addProperty("owner", leader(election).orElse(null));
    return shard;
  }

  JsonObject nodes(UnaryOperator<String> redactor) {
    JsonObject view = new JsonObject();
    view.add("nodes", array(nodes.stream().map(it -> node(it, redactor))));
    view.add("nodeConcerns", concerns(nodeConcerns));
    ClusterSummary.of(nodes)
        .ifPresent(cluster -> {
          view.addProperty("members", cluster.members());
          view.addProperty("failuresTolerated", cluster.failuresTolerated());
        });
    return view;
  }

  private static JsonObject node(NodeReport report, UnaryOperator<String> redactor) {
    JsonObject node = Json.node(report);
    node.addProperty(
        "error", report.failure().map(it -> redactor.apply(it.message())).orElse(null));
    return node;
  }

  static JsonArray concerns(List<Concern> concerns) {
    return array(concerns.stream().map(DashboardViews::concern));
  }

  private static JsonObject concern(Concern concern) {
    JsonObject object = new JsonObject();
    object.addProperty("title", concern.kind().title);
    object.addProperty("critical", concern.kind().critical);
    object.addProperty("isEntry", concern.kind() == Concern.Kind.UNREADABLE_ENTRY);
    if (concern.kind().name().startsWith("QUEUE_")) {
      object.addProperty("isQueue", true);
    }
    object.addProperty("subject", concern.subject());
    object.addProperty("detail", concern.detail());
    object.addProperty("dueAtMillis", concern.dueAt().map(Instant::toEpochMilli).orElse(null));
    object.add("remedies", array(concern.remedies().stream().map(DashboardViews::remedy)));
    return object;
  }

  static JsonObject remedy(Remedy remedy) {
    JsonObject object = new JsonObject();
    object.addProperty("advice", remedy.advice());
    object.addProperty("command", remedy.command());
    return object;
  }

  static JsonArray array(Stream<JsonObject> objects) {
    JsonArray array = new JsonArray();
    objects.forEachOrdered(array::add);
    return array;
  }
}

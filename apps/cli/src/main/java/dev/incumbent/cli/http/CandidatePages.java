package dev.incumbent.cli.http;

import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpExchange;
import dev.incumbent.cluster.folder.Address;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorCapabilities;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.NodeReport;
import dev.incumbent.election.Observation;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.output.CandidateJson;
import dev.incumbent.output.HttpPage;
import dev.incumbent.output.Output;
import dev.incumbent.output.PrometheusText;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Wraps a coordinator to expose one candidate's state over HTTP. It observes the campaign without
 * changing it.
 *
 * <p>Thread-safe.
 */
final class CandidatePages implements Coordinator {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final long MAX_LOOKUP_MILLIS = 500;

  private final Coordinator coordinator;
  private final ElectionName election;
  private final CandidateName candidate;
  private final VacancyClock vacancies = new VacancyClock(System::nanoTime);
  private final Map<EndReason, Long> ends = new EnumMap<>(EndReason.class);
  private long grants;
  private Optional<Candidacy> candidacy = Optional.empty();
  private volatile Runnable stopServing = () -> {};

  private CandidatePages(Coordinator coordinator, ElectionName election, CandidateName candidate) {
    this.coordinator = coordinator;
    this.election = election;
    this.candidate = candidate;
  }

  /** Serves until it is closed, which closes the coordinator, too. */
  static Coordinator serve(
      Address at, Coordinator coordinator, ElectionName election, CandidateName candidate) {
    CandidatePages shown = new CandidatePages(coordinator, election, candidate);
    HttpPages pages = HttpPages.listen(at, shown::render);
    Observation watching = coordinator.elections().observe(List.of(election), shown.vacancies);
    shown.stopServing =
        () -> {
          watching.close();
          pages.close();
        };
    return shown;
  }

  private HttpPage render(HttpExchange exchange) {
    String accept = Objects.toString(exchange.getRequestHeaders().getFirst("Accept"), "");
    boolean wantsJson = accept.toLowerCase(Locale.ROOT).contains("application/json");
    SortedMap<String, Supplier<HttpPage>> pages = new TreeMap<>();
    pages.put("/health", this::alive);
    pages.put("/ready", this::ready);
    pages.put("/leader", wantsJson ? this::leaderJson : this::leader);
    pages.put("/metrics", () -> HttpPage.metrics(metrics()));
    return HttpPages.probed(pages, exchange);
  }

  /** Always 200: restarting this process would not help an overdue job. */
  private HttpPage alive() {
    CoordinatorHealth health = coordinator.health();
    boolean overdue = health.problem() == CoordinatorHealth.Problem.OVERDUE;
    StringBuilder text =
        new StringBuilder("this process is running" + (overdue ? "; " + health.why() : ""));
    coordinator.problems().forEach(it -> text.append("; ").append(it.cause()));
    return HttpPage.verdict(true, text.toString());
  }

  private HttpPage ready() {
    CoordinatorHealth health = coordinator.health();
    if (health.state() != CoordinatorHealth.State.AVAILABLE) {
      return HttpPage.verdict(false, health.why());
    }
    String obstacle = health.why();
    return HttpPage.verdict(true, obstacle.isEmpty() ? "the coordinator is available" : obstacle);
  }

  private HttpPage leader() {
    Optional<Leadership> leads = leadership();
    return HttpPage.verdict(
        leads.isPresent(),
        leads
            .map(l -> "'" + candidate + "' leads '" + election + "' with token " + l.token())
            .orElse("'" + candidate + "' does not lead '" + election + "'"));
  }

  private HttpPage leaderJson() {
    Optional<ElectionView.Holder> holder = findHolder();
    Optional<Leadership> leads = leadership();
    JsonObject object = new JsonObject();
    object.addProperty("election", election.value());
    object.addProperty("candidate", candidate.value());
    object.addProperty("leading", leads.isPresent());
    object.addProperty("token", leads.map(it -> it.token().value()).orElse(null));
    object.addProperty("grant", leads.map(it -> it.grant().toString()).orElse(null));
    object.addProperty("validMillis", leads.map(it -> it.remaining().toMillis()).orElse(0L));
    object.add("leader", holder.map(CandidateJson::leader).orElse(null));
    return HttpPage.json(leads.isPresent() ? 200 : 503, object);
  }

  /** Empty also if the coordinator does not answer in time: a probe must not wait for it. */
  private Optional<ElectionView.Holder> findHolder() {
    try {
      return coordinator
          .elections()
          .find(election, Freshness.STALE)
          .get(MAX_LOOKUP_MILLIS, TimeUnit.MILLISECONDS)
          .value()
          .flatMap(it -> it.view().holder());
    } catch (ExecutionException | TimeoutException _) {
      return Optional.empty();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  /** The leadership while it is valid and was not told to stop. */
  private synchronized Optional<Leadership> leadership() {
    return candidacy
        .flatMap(Candidacy::findLeadership)
        .filter(l -> l.stopSignal().cause().isEmpty() && !l.remaining().isZero());
  }

  private synchronized PrometheusText metrics() {
    String[] who = {"election", election.value(), "candidate", candidate.value()};
    Optional<Leadership> leads = leadership();
    long left = leads.map(Leadership::remaining).orElse(Duration.ZERO).toNanos();
    PrometheusText text =
        new PrometheusText()
            .gauge(
                "incumbent_leading",
                "1 while this candidate is the leader.",
                leads.isPresent() ? 1 : 0,
                who)
            .gauge(
                "incumbent_lease_left_seconds",
                "Time until the leader must stop unless its lease is renewed; 0 while "
                    + "it is not the leader.",
                left / NANOS_PER_SECOND,
                who)
            .counter(
                "incumbent_grants_total", "Leaderships granted to this candidate.", grants, who);
    for (EndReason reason : EndReason.values()) {
      text.counter(
          "incumbent_leadership_ends_total",
          "Leaderships of this candidate that ended, by reason.",
          ends.getOrDefault(reason, 0L),
          "election",
          election.value(),
          "candidate",
          candidate.value(),
          "reason",
          Output.word(reason));
    }
    return text.problems(coordinator.problems())
        .summary(
            "incumbent_election_time_seconds",
            "Time without a leader, from one leadership's end to the next grant.",
            vacancies.count(),
            vacancies.sumNanos() / NANOS_PER_SECOND,
            "election",
            election.value())
        .gauge(
            "incumbent_coordinator_available",
            "1 while the coordinator is available to this candidate.",
            coordinator.health().state() == CoordinatorHealth.State.AVAILABLE ? 1 : 0);
  }

  @Override
  public synchronized Candidacy campaign(CampaignConfig config, LeaderTask task) {
    Candidacy begun = coordinator.campaign(config, new CountedTask(task));
    candidacy = Optional.of(begun);
    return begun;
  }

  @Override
  public synchronized Candidacy campaign(
      CampaignConfig config, LeaderTask task, Duration longerTtl) {
    candidacy = Optional.of(coordinator.campaign(config, new CountedTask(task), longerTtl));
    return candidacy.orElseThrow();
  }

  private synchronized void granted() {
    grants++;
  }

  private synchronized void ended(EndReason reason) {
    ends.merge(reason, 1L, Long::sum);
  }

  /** Delegates to the task, and counts its grants and ends. */
  private final class CountedTask implements LeaderTask {
    private final LeaderTask task;

    private CountedTask(LeaderTask task) {
      this.task = task;
    }

    @Override
    public void lead(Leadership leadership) throws Exception {
      granted();
      task.lead(leadership);
    }

    @Override
    public void onJeopardy(Leadership leadership) {
      task.onJeopardy(leadership);
    }

    @Override
    public void onSafe(Leadership leadership) {
      task.onSafe(leadership);
    }

    @Override
    public void ended(Leadership leadership, EndReason reason) {
      CandidatePages.this.ended(reason);
      task.ended(leadership, reason);
    }
  }

  @Override
  public Elections elections() {
    return coordinator.elections();
  }

  @Override
  public FencedStore store() {
    return coordinator.store();
  }

  @Override
  public CoordinatorCapabilities capabilities() {
    return coordinator.capabilities();
  }

  @Override
  public CoordinatorHealth health() {
    return coordinator.health();
  }

  @Override
  public List<WorkProblem> problems() {
    return coordinator.problems();
  }

  @Override
  public Observation observeHealth(Consumer<CoordinatorHealth> observer) {
    return coordinator.observeHealth(observer);
  }

  @Override
  public List<NodeReport> nodes() {
    return coordinator.nodes();
  }

  @Override
  public <T> Optional<T> unwrap(Class<T> type) {
    return coordinator.unwrap(type);
  }

  @Override
  public void close() {
    coordinator.close();
    stopServing.run();
  }
}

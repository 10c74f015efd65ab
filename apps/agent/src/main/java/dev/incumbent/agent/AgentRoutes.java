package dev.incumbent.agent;

import com.google.gson.JsonObject;
import dev.incumbent.agent.ApiServer.Endpoint;
import dev.incumbent.agent.RemoteCandidacy.State;
import dev.incumbent.agent.RemoteCandidacy.WorkResult;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionName;
import dev.incumbent.output.HttpPage;
import dev.incumbent.output.Output;
import dev.incumbent.output.PrometheusText;
import dev.incumbent.spi.Secrets;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The agent's HTTP API, which {@code openapi.json} describes. */
record AgentRoutes(AgentContext agent, AgentCandidacies candidacies, LeaderLookups leaders) {
  private static final long MAX_TOKEN = (1L << 53) - 1;

  List<Endpoint> endpoints() {
    String candidacy = "/v1/candidacies/{id}";
    return List.of(
        new Endpoint(
            "POST", "/v1/candidacies", it -> join("campaign", () -> CampaignRequest.of(it))),
        new Endpoint(
            "POST",
            "/v1/workers",
            it -> join("worker", () -> JobRequest.parse(it, candidacies.fences()))),
        new Endpoint("GET", candidacy, this::poll),
        page(
            "POST",
            candidacy + "/resign",
            it -> withToken(it, it.body("token"), RemoteCandidacy::resign)),
        page("POST", candidacy + "/stopped", this::stopped),
        page("POST", candidacy + "/leave", this::leave),
        new Endpoint("GET", "/v1/elections/{election}", this::leader),
        page("GET", "/health", _ -> health()),
        page("GET", "/ready", _ -> ready()),
        page("GET", "/metrics", _ -> HttpPage.metrics(metrics())),
        page("GET", "/openapi.json", _ -> openApi()));
  }

  private static Endpoint page(String method, String path, Function<ApiRequest, HttpPage> page) {
    return new Endpoint(method, path, page.andThen(CompletableFuture::completedStage));
  }

  private CompletionStage<HttpPage> join(String kind, Supplier<CampaignRequest> request) {
    return CompletableFuture.supplyAsync(() -> register(kind, request), agent.registrations());
  }

  private HttpPage register(String kind, Supplier<CampaignRequest> request) {
    try {
      return ok(candidacies.campaign(request.get()).call(_ -> {}));
    } catch (IllegalArgumentException e) {
      agent.reject("a " + kind + " was rejected: " + e.getMessage());
      throw e;
    }
  }

  private CompletionStage<HttpPage> poll(ApiRequest request) {
    ApiRequest.Body query = request.query("while", "waitMillis");
    Optional<State> known =
        query.choice("while", List.of(State.STANDBY, State.ELECTED, State.LEADING, State.STOPPING));
    long waitNanos = waitNanos(query);
    AgentCandidacy candidacy = candidacies.get(request.parameter());
    candidacy.reportStall(request.header("Incumbent-Stalled").map("%.300s"::formatted));
    return candidacy.poll(known, waitNanos).thenApply(AgentRoutes::ok);
  }

  private static long waitNanos(ApiRequest.Body query) {
    long max = ApiServer.MAX_WAIT_MILLIS;
    return TimeUnit.MILLISECONDS.toNanos(query.number("waitMillis", 0, max).orElse(max));
  }

  private HttpPage withToken(
      ApiRequest request, ApiRequest.Body body, ObjLongConsumer<RemoteCandidacy> change) {
    long token = body.number("token", 1, MAX_TOKEN).orElseThrow(() -> body.missing("token"));
    return ok(
        candidacies
            .get(request.parameter())
            .call(remote -> {
              if (token > remote.reportedToken()) {
                throw new ApiException(
                    409, "conflict", "this candidacy was never given token " + token);
              }
              change.accept(remote, token);
            }));
  }

  private HttpPage stopped(ApiRequest request) {
    ApiRequest.Body body = request.body("token", "returned", "declined", "error");
    WorkResult result = result(request, body);
    return withToken(request, body, (remote, token) -> remote.confirm(token, result));
  }

  private HttpPage leave(ApiRequest request) {
    ApiRequest.Body body = request.body("stopped", "token", "returned", "declined", "error");
    boolean hasStopped = body.flag("stopped");
    Optional<Long> token = body.number("token", 1, MAX_TOKEN);
    WorkResult result = result(request, body);
    if (!hasStopped && !result.equals(WorkResult.NONE)) {
      throw new IllegalArgumentException("returned, declined and error require stopped to be true");
    }
    if ((result.returned() || result.sawStop()) && token.isEmpty()) {
      throw body.missing("token");
    }
    return ok(candidacies.get(request.parameter()).call(it -> it.leave(hasStopped, token, result)));
  }

  private static WorkResult result(ApiRequest request, ApiRequest.Body body) {
    Optional<String> error =
        body.text("error").map(it -> Secrets.mask(it.replaceAll("[\\p{Cc}\\p{Cs}]+", " ")));
    boolean returned = body.flag("returned");
    boolean declined = body.flag("declined");
    if (Stream.of(returned, declined, error.isPresent()).filter(it -> it).count() > 1) {
      throw new IllegalArgumentException(
          "returned, declined and error contradict each other: send only one of them");
    }
    // A header, because agents of 0.13.0 reject an unknown field.
    boolean sawStop = request.header("Incumbent-Saw-Stop").filter("true"::equals).isPresent();
    return new WorkResult(returned, declined, sawStop, error);
  }

  private CompletionStage<HttpPage> leader(ApiRequest request) {
    ApiRequest.Body query = request.query("while", "waitMillis");
    ElectionName election = new ElectionName(request.parameter());
    return leaders
        .find(election, query.number("while", 0, MAX_TOKEN), waitNanos(query))
        .thenApply(AgentRoutes::ok);
  }

  private static HttpPage ok(JsonObject reply) {
    return HttpPage.json(200, reply);
  }

  private HttpPage health() {
    StringBuilder text = new StringBuilder("this process is running");
    agent.coordinator().problems().forEach(it -> text.append("; " + it.name() + ": " + it.cause()));
    return HttpPage.verdict(true, agent.output().redact(text.toString()));
  }

  private HttpPage ready() {
    CoordinatorHealth health = agent.coordinator().health();
    if (candidacies.isShuttingDown()) {
      return HttpPage.verdict(false, "the agent is shutting down");
    }
    return HttpPage.verdict(
        health.state() == CoordinatorHealth.State.AVAILABLE,
        health.why().isEmpty()
            ? "the coordinator is available"
            : agent.output().redact(health.why()));
  }

  private PrometheusText metrics() {
    PrometheusText text = new PrometheusText();
    List<State> states = candidacies.all().stream().map(AgentCandidacy::refresh).toList();
    for (State state : State.values()) {
      long count = states.stream().filter(state::equals).count();
      text.gauge(
          "incumbent_agent_candidacies",
          "Candidacies, by state.",
          count,
          "state",
          Output.word(state));
    }
    return text.problems(agent.coordinator().problems())
        .gauge(
            "incumbent_agent_waiting_requests",
            "Long polls that are waiting.",
            leaders.waiting() + candidacies.all().stream().mapToLong(AgentCandidacy::waiting).sum())
        .counter(
            "incumbent_agent_grants_total", "Leaderships that have started.", agent.grants().sum())
        .counter(
            "incumbent_agent_unconfirmed_ends_total",
            "Leaderships that ended before the application confirmed that its work had stopped.",
            agent.losses().sum())
        .gauge(
            "incumbent_coordinator_available",
            "1 while the coordinator is available to this agent.",
            agent.coordinator().health().state() == CoordinatorHealth.State.AVAILABLE ? 1 : 0);
  }

  private static HttpPage openApi() {
    try (InputStream file = AgentRoutes.class.getResourceAsStream("openapi.json")) {
      byte[] bytes = Objects.requireNonNull(file).readAllBytes();
      return HttpPage.of("application/json", new String(bytes, StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

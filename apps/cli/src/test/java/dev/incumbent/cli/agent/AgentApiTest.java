package dev.incumbent.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The agent's API, with a lease that no test outlasts. */
@Tag("cli")
class AgentApiTest {
  private static final String CAMPAIGN = "/v1/candidacies";

  @TempDir static Path directory;
  private static ChildProcesses children;
  private static String uri;
  private static AgentProcess agent;

  @BeforeAll
  static void start() {
    children = new ChildProcesses(directory);
    uri = "jdbc:sqlite:" + directory.resolve("elections.db");
    agent = another("--fence=out=" + directory.resolve("out").toUri());
  }

  private static AgentProcess another(String... options) {
    Stream<String> common = Stream.of("--coordinator=" + uri, "--ttl=60s", "--grace=0s");
    return AgentProcess.start(
        children, Ports.free(), Stream.concat(common, Stream.of(options)).toArray(String[]::new));
  }

  @AfterAll
  static void stop() {
    children.close();
  }

  private static void assertError(
      CompletableFuture<HttpResponse<String>> call, int status, String text) {
    assertThat(call.join().body()).contains(text);
    assertThat(call.join().statusCode()).isEqualTo(status);
  }

  private static String token(JsonObject reply) {
    return "{'token':" + reply.get("token") + "}";
  }

  @Test
  void a3_handsOverAfterTheLeaderHasConfirmed() {
    String first =
        agent.campaign("{'election':'a/b+c','name':'first','metadata':'ü:1','priority':3}");
    JsonObject leads = agent.await(first, "leading");
    assertThat(leads.get("validMillis").getAsLong()).isBetween(1L, 53_400L);
    String second = agent.campaign("{'election':'a/b+c'}");
    String election = "/v1/elections/a%2Fb+c";
    assertThat(agent.get(election).get("leader").toString()).contains("first/", "ü:1");
    var changed = agent.send("GET", election + "?while=" + leads.get("token"), "");
    var stop = agent.send("GET", first + "?while=leading&waitMillis=30000", "");
    String successor = agent.get(second).get("candidate").getAsString();
    Await.until(() -> CommandLineRun.at(uri, "show", "a/b+c").out().contains(successor));

    var handover =
        CompletableFuture.supplyAsync(
            () -> CommandLineRun.at(uri, "handover", "a/b+c", "--to", successor));
    assertThat(agent.await(first, "stopping").get("reason").getAsString()).isEqualTo("handover");
    AgentProcess.ok(stop.join());
    assertThat(agent.get(second).get("state").getAsString()).isEqualTo("standby");
    agent.post(first + "/stopped", token(leads));

    JsonObject next = agent.await(second, "leading");
    assertThat(next.get("token").getAsLong()).isGreaterThan(leads.get("token").getAsLong());
    assertThat(handover.join().exitCode()).isZero();
    assertThat(changed.join().body()).doesNotContain("first/");
    agent.post(second + "/leave", "{'stopped':true}");
    agent.await(first, "leading");
  }

  @Test
  void aPreferredCandidateTakesTheElectionBackAndItsWaitIsLogged() throws Exception {
    String secondary = agent.campaign("{'election':'back'}");
    JsonObject leads = agent.await(secondary, "leading");
    agent.campaign("{'election':'back','priority':1,'preferAfterMillis':5000}");
    assertThat(agent.output())
        .contains(
            "in 'back' takes over from a leader with a priority below 1 after 5m",
            "for 5m (preferIntervalMillis)");

    String primary =
        agent.campaign(
            "{'election':'back','priority':2,'preferAfterMillis':0,'preferIntervalMillis':1000}");
    assertThat(agent.await(secondary, "stopping").get("reason").getAsString())
        .isEqualTo("handover");
    agent.post(secondary + "/stopped", token(leads));
    agent.await(primary, "leading");
  }

  @Test
  void a3_aNewCandidacyOfTheSameNameConfirmsNothing() {
    String body = "{'election':'again','name':'app'}";
    String first = agent.campaign(body);
    JsonObject leads = agent.await(first, "leading");
    agent.post(first + "/leave", "{}");

    String second = agent.campaign(body);
    assertThat(agent.get(second + "?while=standby&waitMillis=2000").get("state").getAsString())
        .isEqualTo("standby");

    agent.post(first + "/stopped", token(leads));
    agent.await(second, "leading");
  }

  @Test
  void a5_aRestartedAgentKnowsNoEarlierCandidacy() throws Exception {
    String body = "{'election':'restart','requestId':'fedcba9876543210'}";
    AgentProcess killed = another();
    String candidacy = killed.campaign(body);
    JsonObject leads = killed.await(candidacy, "leading");
    killed.child().signal("KILL");
    assertThat(killed.child().awaitEnd(Duration.ofMinutes(1))).isTrue();

    AgentProcess restarted = another();
    assertError(
        restarted.send("POST", candidacy + "/stopped", token(leads)), 404, "unknown-candidacy");
    assertThat(restarted.get(restarted.campaign(body)).get("token"))
        .isNotEqualTo(leads.get("token"));
    restarted.child().signal("TERM");
  }

  @Test
  void a5_repeatedCallsTakeEffectOnce() {
    String body = "{'election':'repeats','requestId':'0123456789abcdef'}";
    String candidacy = agent.campaign(body);
    assertThat(agent.campaign(body)).isEqualTo(candidacy);
    assertError(agent.send("POST", CAMPAIGN, body.replace("repeats", "other")), 409, "conflict");
    String first = token(agent.await(candidacy, "leading"));
    assertError(agent.send("POST", candidacy + "/stopped", "{'token':999999}"), 409, "never given");

    assertThat(agent.post(candidacy + "/resign", first).get("state").getAsString())
        .isEqualTo("stopping");
    agent.post(candidacy + "/stopped", first);
    assertThat(token(agent.await(candidacy, "leading"))).isNotEqualTo(first);
    agent.post(candidacy + "/resign", first);
    assertThat(agent.post(candidacy + "/stopped", first).get("state").getAsString())
        .isEqualTo("leading");

    for (int i = 0; i < 2; i++) {
      assertThat(agent.post(candidacy + "/leave", "{'stopped':true}").get("reason").getAsString())
          .isEqualTo("left");
    }
    Await.until(() -> agent.get("/v1/elections/repeats").get("leader").isJsonNull());
  }

  @Test
  void a4_claimsAFenceOfItsConfigurationAndIsSuspectedOnlyIfAllEffectsAreFenced() {
    String body = "{'election':'fenced','fences':['out']}";
    assertThat(agent.await(agent.campaign(body), "lost").toString())
        .contains("\"rejected\"", "incumbent fence create");
    String fence = directory.resolve("out").toUri().toString();
    CommandLineRun created =
        CommandLineRun.at(uri, "fence", "create", "--url", fence, "--election", "fenced");
    assertThat(created.exitCode()).as(created.err()).isZero();

    String candidacy = agent.campaign(body);
    JsonObject leads = agent.await(candidacy, "leading");
    assertThat(CommandLineRun.of("fence", "show", "--url", fence, "--json").out())
        .contains(leads.get("grant").getAsString());
    assertThat(CommandLineRun.at(uri, "show", "fenced", "--json").out()).contains("after-lease");

    agent.post(candidacy + "/leave", "{'stopped':true}");
    agent.await(agent.campaign(body.replace("}", ",'allEffectsFenced':true}")), "leading");
    assertThat(CommandLineRun.at(uri, "show", "fenced", "--json").out()).contains("on-suspicion");
  }

  @Test
  void reportsToAStandbyWhyItCannotBePromoted() {
    String fence = directory.resolve("used").toUri().toString();
    CommandLineRun.at(uri, "fence", "create", "--url", fence, "--election", "lacking");
    AgentProcess own = another("--fence=used=" + fence);
    String fenced =
        own.campaign("{'election':'lacking','fences':['used'],'allEffectsFenced':true}");
    String token = own.await(fenced, "leading").get("token").toString();
    String other = own.campaign("{'election':'unaffected'}");
    own.await(other, "leading");
    CommandLineRun.at(uri, "revoke", "lacking", "--token", token);

    String unfenced = own.campaign("{'election':'lacking'}");
    Await.until(() -> own.get(unfenced).toString().contains("a predecessor used fence"));
    assertThat(own.get(other).get("problem").isJsonNull()).isTrue();
    own.child().signal("TERM");
  }

  @Test
  void answersACampaignWhileItsFenceDoesNotRespond() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String url = "jdbc:postgresql://127.0.0.1:" + silent.getLocalPort() + "/db";
      AgentProcess own = another("--fence=db=" + url);
      String body = "{'election':'slow','fences':['db'],'requestId':'0123456789abcdef'}";
      String candidacy = own.campaign(body);
      assertThat(own.campaign(body)).isEqualTo(candidacy);
      assertThat(own.get(candidacy).get("state").getAsString()).isEqualTo("standby");
      own.child().signal("TERM");
    }
  }

  @Test
  void rejectsBadInput() {
    for (String body :
        List.of(
            "",
            "null",
            "[]",
            "{election:1}",
            "{'election':'e'} x",
            "[".repeat(10_000),
            "{'election':1}",
            "{'election':' e'}",
            "{'election':'e','fence':['out']}",
            "{'election':'e','fences':'out'}",
            "{'election':'e','fences':[null]}",
            "{'election':'e','fences':['out','out']}",
            "{'election':'e','fences':['" + directory.toUri() + "']}",
            "{'election':'e','priority':1.5}",
            "{'election':'e','priority':1001}",
            "{'election':'e','preferAfterMillis':-1}",
            "{'election':'e','preferIntervalMillis':1000}",
            "{'election':'e','preferAfterMillis':0,'preferIntervalMillis':999}",
            "{'election':'e','allEffectsFenced':true}",
            "{'election':'e','requestId':'1'}",
            "{'election':'e','name':'" + "n".repeat(201) + "'}",
            "{'election':'e','metadata':'" + "m".repeat(4_097) + "'}")) {
      assertError(agent.send("POST", CAMPAIGN, body), 400, "bad-request");
    }
    for (String query : List.of("while=lost", "waitMillis=-1", "waitMillis=30001", "wait=1")) {
      assertError(agent.send("GET", CAMPAIGN + "/x?" + query, ""), 400, "bad-request");
    }
    assertError(agent.send("POST", CAMPAIGN, "{'surviveOutagesMillis':1}"), 400, "cannot survive");
    assertError(agent.send("GET", "/v1/elections/%0A", ""), 400, "control character");
    assertError(agent.send("GET", "/v1/elections/%FF", ""), 400, "UTF-8");
    assertThat(agent.get("/v1/elections/%C3%BC").get("election").getAsString()).isEqualTo("ü");
    assertError(agent.send("POST", CAMPAIGN, " ".repeat(32_769)), 413, "too-large");
    assertError(agent.send("GET", CAMPAIGN, ""), 405, "POST");
    assertError(agent.send("GET", "/v2/candidacies", ""), 404, "not-found");
    assertError(agent.send("GET", CAMPAIGN + "/x", ""), 404, "unknown-candidacy");
  }

  @Test
  void rejectsWhatAWebPageCouldSend() throws Exception {
    String body = "{'election':'web'}";
    assertError(agent.send("POST", CAMPAIGN, body, "Origin", "null"), 403, "browser");
    assertError(agent.send("POST", CAMPAIGN, body, "Content-Type", "text/plain"), 415, "json");
    assertError(agent.send("GET", "/v1/elections/e", "", "Sec-Fetch-Site", "none"), 403, "browser");
    try (Socket socket = new Socket("127.0.0.1", agent.port())) {
      String request = "GET /v1/elections/e HTTP/1.0\r\nHost: 127.0.0.1.example\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      assertThat(socket.getInputStream()).asString(StandardCharsets.UTF_8).contains(" 403 ");
    }
  }

  @Test
  void requiresATokenFromItsHomeDirectoryByDefault(@TempDir Path home) throws Exception {
    List<String> variables = List.of("HOME=" + home, "INCUMBENT_ALLOW_ALL_USERS=");
    AgentProcess own =
        AgentProcess.start(children, variables, Ports.free(), "--coordinator=" + uri);
    String token =
        Files.readString(home.resolve(".incumbent/agent-" + own.port() + ".token")).strip();
    String body = "{'election':'own'}";

    assertError(own.send("POST", CAMPAIGN, body), 401, "INCUMBENT_ALLOW_ALL_USERS=true");
    AgentProcess.ok(own.send("POST", CAMPAIGN, body, "Authorization", "Bearer " + token).join());
    assertThat(own.output() + own.metrics() + own.send("GET", "/health", "").join().body())
        .contains("cannot-start\"} 1")
        .doesNotContain(token);
  }

  @Test
  void rejectsAnUnknownValueOfAllowAllUsers() {
    Map<String, String> environment = Map.of("INCUMBENT_ALLOW_ALL_USERS", "yes");
    CommandLineRun run =
        CommandLineRun.with(
            environment, "", "agent", "--coordinator=" + uri, "--http=127.0.0.1:" + Ports.free());

    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.err()).contains("$INCUMBENT_ALLOW_ALL_USERS is invalid");
  }

  /** The variable that admits all users is set, and must not override the option. */
  @Test
  void requiresTheTokenThatIsInTheFile() throws Exception {
    Path file = Files.writeString(directory.resolve("token"), "first-secret-token\n");
    AgentProcess guarded = another("--token-file=" + file);
    String path = "/v1/elections/e";
    assertError(guarded.send("GET", path, ""), 401, "unauthorized");
    String[] first = {"Authorization", "Bearer first-secret-token"};
    AgentProcess.ok(guarded.send("GET", path, "", first).join());

    Files.writeString(file, "");
    assertError(guarded.send("GET", path, "", "Authorization", "Bearer "), 401, "unauthorized");
    Files.writeString(file, "second-secret-token");
    assertError(guarded.send("GET", path, "", first), 401, "unauthorized");
    AgentProcess.ok(
        guarded.send("GET", path, "", "Authorization", "bearer second-secret-token").join());
    Await.until(() -> guarded.send("GET", "/ready", "").join().statusCode() == 200);
    assertThat(guarded.send("GET", "/health", "").join().statusCode()).isEqualTo(200);
    assertThat(guarded.get("/openapi.json")).isEqualTo(OpenApiFile.ROOT);
    assertThat(guarded.metrics()).doesNotContain("cannot-start\"} 1");

    for (int i = 0; i < 2; i++) {
      assertError(guarded.send("POST", CAMPAIGN, "{'election':'e'}", first), 401, "unauthorized");
    }
    assertThat(guarded.metrics()).contains("cannot-start\"} 1");
    assertThat(guarded.output())
        .containsOnlyOnce("token is missing or wrong")
        .doesNotContain("secret-token");
  }

  @Test
  void reportsAnUnusableTokenFileWithoutACall() throws Exception {
    Path file = Files.writeString(directory.resolve("spoiled"), "first-secret-token");
    AgentProcess guarded = another("--token-file=" + file);

    Files.writeString(file, "a secret-token with spaces");

    Await.until(() -> guarded.output().contains("--token-file has become unusable"));
    assertThat(guarded.metrics()).contains("cannot-start\"} 1");
    assertThat(guarded.output()).doesNotContain("secret-token");
  }

  @Test
  void readsATokenFromAPipeOnce() throws Exception {
    String pipe = directory.resolve("pipe").toString();
    assertThat(new ProcessBuilder("mkfifo", pipe).start().waitFor()).isZero();
    Process writer = new ProcessBuilder("sh", "-c", "echo first-secret-token >" + pipe).start();
    try {
      AgentProcess guarded = another("--token-file=" + pipe);
      String[] token = {"Authorization", "Bearer first-secret-token"};

      AgentProcess.ok(Await.answer(guarded.send("GET", "/v1/elections/e", "", token)));
    } finally {
      writer.destroy();
    }
  }

  @Test
  void rejectsBadOptions() {
    for (String option :
        List.of(
            "--http=:" + Ports.free(),
            "--token-file=" + directory.resolve("missing"),
            "--fence=jdbc:postgresql://127.0.0.1/db?password=planted",
            "--fence=db=unknown://app:planted@127.0.0.1/db",
            "--max-candidacies=0",
            "--max-concurrent-runs=0",
            "--max-concurrent-runs=1001",
            "--ttl=1ms")) {
      CommandLineRun run = CommandLineRun.at(uri, "agent", option);
      assertThat(run.exitCode()).as(option).isEqualTo(2);
      assertThat(run.err()).doesNotContain("planted", "Exception");
    }
  }

  @Test
  void boundsCandidaciesAndWaitingRequestsWithoutAThreadForEach() throws Exception {
    AgentProcess small = another("--max-candidacies=1");
    String only = small.campaign("{'election':'bounds'}");
    assertError(small.send("POST", CAMPAIGN, "{'election':'bounds'}"), 429, "too-many");
    String election = "/v1/elections/bounds?while=" + small.await(only, "leading").get("token");

    var lookups = IntStream.range(0, 1_001).mapToObj(_ -> small.send("GET", election, "")).toList();
    var polls =
        IntStream.range(0, 5)
            .mapToObj(_ -> small.send("GET", only + "?while=leading", ""))
            .toList();
    for (var calls : List.of(lookups, polls)) {
      Await.until(
          () -> calls.stream().anyMatch(it -> it.isDone() && it.join().statusCode() == 429));
    }
    try (Stream<Path> threads = Files.list(Path.of("/proc", "" + small.child().pid(), "task"))) {
      assertThat(threads.count()).isLessThan(150);
    }

    small.post(only + "/leave", "{'stopped':true}");
    assertThat(lookups).filteredOn(it -> it.join().statusCode() == 200).hasSize(1_000);
    assertThat(small.metrics()).contains("\nincumbent_agent_waiting_requests 0\n");
    small.campaign("{'election':'bounds'}");
  }

  @Test
  void boundsTheWatchedElections() {
    AgentProcess watcher = another();
    Await.until(() ->
        IntStream.range(0, 257)
            .mapToObj(i -> "/v1/elections/watched-" + i + "?while=0&waitMillis=0")
            .anyMatch(it -> watcher.send("GET", it, "").join().statusCode() == 429));
    watcher.child().signal("TERM");
  }
}

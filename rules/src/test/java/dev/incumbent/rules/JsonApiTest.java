package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.Incumbent;
import dev.incumbent.cli.Main;
import dev.incumbent.cli.Surroundings;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.Failure;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.JdbcFence;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.hosts.Ports;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.locks.Locks;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

/** What scripts and probes read from a real node and a real {@code run}: JSON, routes, metrics. */
@Timeout(300)
@EnabledOnOs(OS.LINUX)
@Tag("cli")
@Tag("ci")
class JsonApiTest {
  private static final List<String> SMALL = List.of("-Xmx256m", "-XX:TieredStopAtLevel=1");

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final String QUEUE_URL = "jdbc:h2:mem:json-api-queue;DB_CLOSE_DELAY=-1";

  private static final String[] RUN_ROUTES = {"/health", "/ready", "/leader", "/metrics"};

  /** Every key that the file may have. */
  private static final String SERVER_FILE =
      """
      listen: %s
      raft-port: %d
      peers: [%s]
      data: %s
      bootstrap: true
      insecure-network: false
      max-ttl: 10m
      history: 10
      election-timeout-min: 150ms
      election-timeout-max: 300ms
      http: 127.0.0.1:%d
      verbose: false
      """;

  @TempDir Path folder;

  /** By command. */
  private final Map<String, String> printed = new TreeMap<>();

  private final CountDownLatch evening = new CountDownLatch(1);
  private ChildProcesses children;
  private String uri = "";
  private int serverHttpPort;

  @BeforeEach
  void start() {
    children = new ChildProcesses(folder);
  }

  @AfterEach
  void stop() {
    children.close();
  }

  @Test
  void keepsEveryRecordedField() throws Throwable {
    CompletableFuture<String> dev =
        start("dev", "--nodes", "1", "--port", Integer.toString(portWithRaftPort()));
    startServer();
    int runHttpPort = Ports.free(1).getFirst();
    CompletableFuture<String> run = startRun(runHttpPort);
    try (Coordinator anna = connect("anna");
        Coordinator bert = connect("bert");
        Coordinator carl = connect("carl")) {
      CompletableFuture<String> gameday = playGameday(anna, bert);
      endLeaderships(carl);
      failPromotion(carl);
      deleteElection(carl);
      printed.merge("gameday", await(gameday), String::concat);
      await("\"queue\":[{", "show", "game");
      observe(() -> contest(anna, bert));
      inspect();
      answer("list");
      answer("status");
      evening.countDown();
    }
    keepAndMove();
    manageCertificates();
    controlJobs();
    controlQueue();
    inspectLocks();
    printed.put("dev", await(dev));
    List<String> variables = variables(await(run));
    Promises served = served(runHttpPort);
    children.close();
    answer("status");
    String refusal = refusal();

    Promises actual = new Promises();
    printed.forEach((command, text) -> actual.add("incumbent " + command, JsonFields.of(text)));
    actual.add("environment of a command under incumbent run", variables);
    actual.add("file of incumbent server --config", keys(refusal));
    actual.add("refusal by any command", JsonFields.of(refusal));
    assertAll(() -> actual.check("json.txt"), () -> served.check("http.txt"));
  }

  private CompletableFuture<String> startRun(int httpPort) {
    String http = "--http=127.0.0.1:" + httpPort;
    String command = "echo $(env); exec sleep 600";
    return start("run", "jobs", "--coordinator", uri, http, "--", "sh", "-c", command);
  }

  /** What the server and {@code run} serve; the latter as the leader, and then as a candidate. */
  private Promises served(int runHttpPort) throws Throwable {
    Promises served = new Promises();
    HttpApi server = new HttpApi(serverHttpPort);
    HttpApi run = new HttpApi(runHttpPort);
    served.add("routes of incumbent server", server.routes("/health", "/ready", "/metrics"));
    served.add("metrics of incumbent server", server.metrics());
    served.add("metrics of incumbent server with TLS", certificateMetrics());
    served.add("routes of a leading incumbent run", run.routes(RUN_ROUTES));
    served.add("metrics of incumbent run", run.metrics());
    whileServing(
        "exporter",
        "--interval=100ms",
        api -> {
          served.add("routes of incumbent exporter", api.routes("/health", "/ready", "/metrics"));
          served.add("metrics of incumbent exporter", api.metrics());
        });
    whileServing(
        "exporter",
        "--url=" + QUEUE_URL,
        api -> {
          while (!api.metrics().contains("incumbent_queue_problem")) {
            TimeUnit.MILLISECONDS.sleep(50);
          }
          served.add(
              "metrics of incumbent exporter with a queue",
              api.metrics().stream().filter(it -> it.contains("_queue_")).toList());
        });
    whileServing(
        "agent", "--ttl=1m", api -> served.add("metrics of incumbent agent", api.metrics()));
    run("pause", "jobs", "--revoke");
    run.awaitOtherThanOk("/leader");
    served.add("routes of a waiting incumbent run", run.routes(RUN_ROUTES));
    return served;
  }

  /** The metrics that a node has only with a credential and a connected client. */
  private List<String> certificateMetrics() throws Exception {
    Path pki = folder.resolve("pki");
    run("certs init", pki.toString());
    List<Integer> ports = Ports.free(3);
    String address = "127.0.0.1:" + ports.get(0);
    await(
        start(
            "server",
            "--bootstrap",
            "--listen=" + address,
            "--raft-port=" + ports.get(1),
            "--http=127.0.0.1:" + ports.get(2),
            "--data=" + folder.resolve("tls"),
            "--credential=" + pki.resolve("node.pem")));
    String secured = "incumbent://" + address + "?credential=" + pki.resolve("admin.pem");
    try (Incumbent client =
        Incumbent.connect(secured, ClientConfig.of("tls").withTtl(Duration.ofMinutes(1)))) {
      lead(client.coordinator(), campaign("tls", "orders"));
      return new HttpApi(ports.get(2))
          .metrics().stream().filter(it -> it.contains("certificate")).toList();
    }
  }

  private void whileServing(String command, String option, ThrowingConsumer<HttpApi> reader)
      throws Throwable {
    int port = Ports.free(1).getFirst();
    String http = "--http=127.0.0.1:" + port;
    Thread server = new Thread(() -> run(command, http, option), command);
    server.start();
    try {
      HttpApi api = new HttpApi(port);
      api.awaitOk("/ready");
      reader.accept(api);
    } finally {
      server.interrupt();
      server.join();
    }
  }

  /** Leaves a scheduled job with a failed and a successful run, and examines the cluster. */
  private void inspect() throws Exception {
    for (String command : List.of("false", "true")) {
      String call = "dev.incumbent.cli.Main run daily --at 02:00 --zone UTC --timeout 4m";
      String[] words = (call + " --coordinator " + uri + " -- " + command).split(" ");
      assertThat(children.java("daily", SMALL, List.of(words), _ -> {}).awaitEnd(PATIENCE))
          .isTrue();
    }
    answer("show", "daily");
    answer("member list");
    answer("doctor");
  }

  /** Shows a held lock, and leaves its group for the exporter. */
  private void inspectLocks() throws Exception {
    try (Incumbent incumbent = Incumbent.connect(uri, ClientConfig.of("dora").withTtl(PATIENCE))) {
      Locks.builder(incumbent, "refunds")
          .build()
          .call(
              42,
              PATIENCE,
              _ -> {
                answer("list");
                answer("show", "refunds/lock/*");
                return true;
              });
    }
  }

  private void manageCertificates() {
    Path ca = folder.resolve("ca");
    String signer = "--ca=" + ca;
    String app = folder.resolve("app.pem").toString();
    answer("certs init", ca.toString());
    answer("certs issue", "app", signer, "--lead=app/", "--observe", "--out=" + app);
    answer("certs show", app);
    answer("certs revoke", "app", signer);
    answer("certs rotate", signer);
  }

  private void controlJobs() throws Exception {
    JdbcDataSource database = new JdbcDataSource();
    database.setUrl("jdbc:h2:mem:json-api;DB_CLOSE_DELAY=-1");
    String url = "--url=" + database.getUrl();
    try (Incumbent incumbent = Incumbent.connect(database);
        Jobs jobs = Jobs.builder(incumbent, FencedDataSource.of(database)).build()) {
      jobs.scheduleTransactional(
          JobDefinition.of("yearly", "0 0 4 1 1 *", ZoneOffset.UTC), (_, _) -> {});
      await("\"job\":\"yearly\"", "jobs list", url);
      // It prints the run as soon as that has started, and only a finished one has all fields.
      while (!printed.getOrDefault("jobs run", "").contains("\"state\":\"succeeded\"")) {
        answer("jobs run", "yearly", "--wait=2m", url);
      }
      jobs.schedule(
          JobDefinition.onRequest("endless"), run -> run.leadership().stopSignal().await());
      await("\"job\":\"endless\"", "jobs list", url);
      answer("jobs run", "endless", "--wait=2m", url);
      answer("jobs cancel", "endless", url);
    }
    answer("jobs list", url);
    for (String command : List.of("history", "skip", "pause", "resume", "remove")) {
      answer("jobs " + command, "yearly", url);
    }
  }

  /** Leaves a failed and a waiting row for the exporter. */
  private void controlQueue() throws Exception {
    JdbcDataSource database = new JdbcDataSource();
    database.setUrl(QUEUE_URL);
    String url = "--url=" + QUEUE_URL;
    try (Incumbent incumbent = Incumbent.connect(database);
        Jobs jobs = Jobs.builder(incumbent, FencedDataSource.of(database)).build()) {
      jobs.handle(
          JobDefinition.onRequest("pay").maxAttempts(1),
          _ -> {
            throw new IllegalStateException("declined");
          });
      List.of("a", "b", "c").forEach(key -> jobs.queue().enqueueOrReplace("pay", key));
      await("\"failed\":3", "jobs list", url);
    }
    answer("jobs history", "pay", url);
    answer("jobs run", "pay", "--key=a", url);
    answer("jobs cancel", "pay", "--key=b", url);
    answer("jobs list", url);
  }

  private void startServer() throws Exception {
    List<Integer> ports = Ports.free(3);
    String address = "127.0.0.1:" + ports.get(0);
    uri = "incumbent://" + address;
    serverHttpPort = ports.get(2);
    Path file = folder.resolve("server.yaml");
    Path data = folder.resolve("data");
    Files.writeString(
        file, SERVER_FILE.formatted(address, ports.get(1), address, data, serverHttpPort));
    printed.put("server", await(start("server", "--config", file.toString())));
  }

  private CompletableFuture<String> playGameday(Coordinator anna, Coordinator bert)
      throws Exception {
    lead(anna, campaign("anna", "game"));
    var _ = stand(bert, campaign("bert", "game"));
    await("\"candidate\":\"bert\"", "show", "game");
    answer("gameday", "handover", "--election", "game");
    return start(
        "gameday",
        "handover",
        "--election=game",
        "--yes",
        "--slo-leaderless=1m",
        "--patience=10s",
        "--coordinator=" + uri);
  }

  /** Observes the elections as they are, and then what happens to them. */
  private void observe(Executable events) throws Throwable {
    ByteArrayOutputStream seen = new ByteArrayOutputStream();
    Thread observer = new Thread(() -> run(seen, "observe"), "observer");
    observer.start();
    while (!seen.toString(StandardCharsets.UTF_8).contains("resync")) {
      TimeUnit.MILLISECONDS.sleep(50);
    }
    events.execute();
    while (!seen.toString(StandardCharsets.UTF_8).contains("\"reason\":\"revoked\"")) {
      TimeUnit.MILLISECONDS.sleep(50);
    }
    observer.interrupt();
    observer.join();
    printed.put("observe", seen.toString(StandardCharsets.UTF_8));
  }

  /** One leads, one waits; the first writes, and hands over to the other, who is revoked. */
  private void contest(Coordinator anna, Coordinator bert) throws Exception {
    Leadership first = lead(anna, campaign("anna", "orders"));
    CompletableFuture<Leadership> next = stand(bert, onSuspicion("bert", "orders"));
    await("\"candidate\":\"bert\"", "show", "orders");
    answer("show", "orders");
    answer("wait", "orders");
    String[] as = {"--election=orders", "--token=" + first.token(), "--grant=" + first.grant()};
    answer("check", "orders", as[1], as[2]);
    String files = "--url=" + folder.resolve("files").toUri();
    answer("fence create", files, as[0]);
    answer("fence show", files);
    answer("put", "text", "v", as[0], as[1], as[2]);
    answer("put", "bytes", "-", as[0], as[1], as[2]);
    answer("get", "text");
    answer("get", "bytes");
    answer("delete", "text", as[0], as[1], as[2]);
    answer("handover", "orders", "--to", "bert");
    String token = await(next).token().toString();
    answer("revoke", "orders", "--token", token);
    answer("show", "orders");
    answer("fence retire", "orders", "ledger");
    answer("predecessor forget", "orders", "--token", token);
  }

  private void endLeaderships(Coordinator carl) throws Exception {
    await(carl.elections().recordRun(lead(carl, onSuspicion("carl", "mail")), Instant.now()));
    answer("show", "mail");
    answer("pause", "mail");
    answer("pause", "mail", "--revoke");
    answer("resume", "mail");
    Leadership dead = lead(carl, campaign("carl", "post"));
    answer("confirm-dead", "post", "--token", dead.token().toString());
    Leadership stuck = lead(carl, campaign("carl", "stuck"));
    await(carl.elections().revoke(new ElectionName("stuck"), stuck.token()));
    answer("show", "stuck");
  }

  private void failPromotion(Coordinator carl) throws Exception {
    CampaignConfig late = campaign("carl", "late").fencedBy(new Ledger(1L << 40)).build();
    Candidacy candidacy = carl.campaign(late, _ -> {});
    await("\"failedPromotion\":{", "show", "late");
    candidacy.close();
    answer("show", "late");
    answer("raise-floor", "late", "--above", "5000");
  }

  private void deleteElection(Coordinator carl) throws Exception {
    Candidacy candidacy =
        carl.campaign(campaign("carl", "old").build(), it -> it.stopSignal().await());
    await("\"promoted\":true", "show", "old");
    candidacy.close();
    await("\"holder\":null,\"queue\":[]", "show", "old");
    answer("delete-election", "old");
  }

  private void keepAndMove() throws Exception {
    String backup = folder.resolve("backup").toString();
    answer("backup", backup);
    answer("restore", backup, "--data", folder.resolve("restored").toString());
    answer("schema", "jdbc:h2:");
    answer("fence protect", "orders", "--election=orders", "--print");
    answer("fence unprotect", "orders", "--print");

    JdbcDataSource database = new JdbcDataSource();
    database.setUrl("jdbc:h2:" + folder.resolve("fence"));
    JdbcFence fence = JdbcFence.of(database, "orders", "ledger");
    fence.create();
    fence.createScope(new TokenSpace("a-cluster", new ElectionName("orders")));
    answer("fence show", "--url=" + database.getUrl(), "--scope=orders");
    answer(
        "fence move",
        "--url=" + database.getUrl(),
        "--scope=orders",
        "--to-election=orders",
        "--to-cluster=another");
  }

  /** What only {@code run} has set, not those who started this test. */
  private static List<String> variables(String environment) {
    return words("INCUMBENT_\\w+(?==)", environment)
        .filter(name -> !environment.contains(name + "=" + System.getenv(name)))
        .toList();
  }

  private String refusal() throws IOException {
    Path file = Files.writeString(folder.resolve("wrong.yaml"), "no-such-key: 1");
    return run("server", "--config", file.toString());
  }

  /** As the refusal of another key names them. */
  private static List<String> keys(String refusal) {
    JsonObject error = JsonParser.parseString(refusal).getAsJsonObject().getAsJsonObject("error");
    return words("[a-z][a-z-]+", error.get("allowed").getAsString().replace("one of ", ""))
        .toList();
  }

  private static Stream<String> words(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(MatchResult::group);
  }

  /** Runs a command and keeps what it prints, errors too. */
  private void answer(String command, String... arguments) {
    printed.merge(command, run(command, arguments), String::concat);
  }

  private String run(String command, String... arguments) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    run(all, command, arguments);
    return all.toString(StandardCharsets.UTF_8);
  }

  private void run(ByteArrayOutputStream all, String command, String... arguments) {
    PrintStream stream = new PrintStream(all, true, StandardCharsets.UTF_8);
    String[] common = {"--json", "--timeout", "4m", "--coordinator", uri};
    ByteArrayInputStream noText = new ByteArrayInputStream(new byte[] {(byte) 0xff});
    Main.execute(
        new Surroundings(noText, stream, stream, Map.of("HOME", folder.toString())),
        Stream.of(command.split(" "), arguments, common)
            .flatMap(Stream::of)
            .toArray(String[]::new));
  }

  private void await(String word, String command, String... arguments) throws InterruptedException {
    while (!run(command, arguments).contains(word)) {
      TimeUnit.MILLISECONDS.sleep(50);
    }
  }

  private static <T> T await(CompletableFuture<T> something) throws Exception {
    return something.get(2, TimeUnit.MINUTES);
  }

  /** Starts a command as a process; completes with the first line that it prints. */
  private CompletableFuture<String> start(String command, String... arguments) {
    CompletableFuture<String> line = new CompletableFuture<>();
    List<String> call =
        Stream.of(new String[] {"dev.incumbent.cli.Main", "--json", command}, arguments)
            .flatMap(Stream::of)
            .toList();
    var _ = children.java(command, SMALL, call, line::complete);
    return line;
  }

  /** A free port, the one that {@code dev} gives to Raft being free, too. */
  private static int portWithRaftPort() throws IOException {
    while (true) {
      int port = Ports.free(1).getFirst();
      try (ServerSocket raft = new ServerSocket(port + 100, 1, InetAddress.getLoopbackAddress())) {
        return raft.getLocalPort() - 100;
      } catch (BindException _) {
        // Somebody listens there: another port, then.
      }
    }
  }

  private Coordinator connect(String label) {
    Duration longerThanTheTest = Duration.ofMinutes(10);
    return Coordinators.connect(
        uri, new ClientConfig(LeaseTimings.ofTtl(longerThanTheTest), label, Optional.empty()));
  }

  /** Only for a leader that is revoked right away: a busy machine can make it suspect. */
  private static CampaignConfig.Builder onSuspicion(String candidate, String election) {
    return campaign(candidate, election).revocation(Revocation.ON_SUSPICION);
  }

  private static CampaignConfig.Builder campaign(String candidate, String election) {
    return CampaignConfig.of(new ElectionName(election), new CandidateName(candidate))
        .fencedBy(new Ledger(0))
        .revocation(Revocation.AFTER_LEASE)
        .metadata(Bytes.utf8("here"))
        .lockDelay(Duration.ofHours(1))
        .finishAfterLoss();
  }

  private Leadership lead(Coordinator coordinator, CampaignConfig.Builder campaign)
      throws Exception {
    return await(stand(coordinator, campaign));
  }

  private CompletableFuture<Leadership> stand(
      Coordinator coordinator, CampaignConfig.Builder campaign) {
    CompletableFuture<Leadership> leads = new CompletableFuture<>();
    CampaignConfig config = campaign.build();
    var _ =
        coordinator.campaign(
            config,
            leadership -> {
              leads.complete(leadership);
              leadership.stopSignal().await();
              if (config.election().value().equals("stuck")) {
                evening.await();
              }
            });
    return leads;
  }

  /** A fence that has seen that token, and refuses all that are not larger. */
  private record Ledger(long highWater) implements Fence {
    @Override
    public String name() {
      return "ledger";
    }

    @Override
    public void claim(Claim claim) {
      if (claim.token().value() <= highWater) {
        throw Failure.staleToken("ledger", claim.token().value(), highWater).toException();
      }
    }
  }
}

package dev.incumbent.cli.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.Main;
import dev.incumbent.cli.Surroundings;
import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.NodeReport;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.hosts.Ports;
import dev.incumbent.internal.ServiceErrors;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.monitor.dashboard.Dashboard;
import dev.incumbent.output.Output;
import dev.incumbent.session.NodeView;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Creates each situation for which the dashboard has advice, and runs the commands that it offers.
 * A test fails if it leaves one of them out.
 */
@Tag("cli")
@Timeout(240)
class DashboardAdviceTest {
  @TempDir Path directory;
  private final List<Integer> ports = Ports.free(8);
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final Deque<String> offered = new ArrayDeque<>();
  private final Map<String, String> placeholders = new HashMap<>(Map.of("<command>", "true"));
  private String uri;
  private RunningUi ui;
  private Supplier<String> attention;
  private Coordinator client;

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable it : opened) {
      it.close();
    }
    assertThat(offered).as("commands that were not run").isEmpty();
  }

  @Test
  void aFailedCommandIsRepeatedOrDeleted() {
    useDatabase();
    CommandLineRun.at(uri, "run", "migrate", "--", "false");
    await("No leader");
    follow("run migrate --");
    awaitNo("No leader");
    follow("delete-election");
  }

  @Test
  void aNameWithADashIsObserved() throws Exception {
    useDatabase();
    end("-x", "");
    await("No leader");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream stream = new PrintStream(out, true, StandardCharsets.UTF_8);
    var surroundings =
        new Surroundings(
            InputStream.nullInputStream(), stream, stream, Map.of("INCUMBENT_COORDINATOR", uri));
    String[] words = take("observe").split(" ", -1);
    Thread observer = new Thread(() -> Main.execute(surroundings, words));
    observer.start();
    opened.push(observer::interrupt);
    Await.until(() -> out.toString(StandardCharsets.UTF_8).contains("-x  vacant"));
    follow("delete-election");
  }

  @Test
  void aSecondCommandBecomesTheStandby() throws Exception {
    useDatabase();
    Candidacy leader = campaign("orders", it -> it);
    await("No standby");
    FutureTask<String> standby = new FutureTask<>(() -> follow("run"));
    new Thread(standby).start();
    awaitNo("No standby");
    leader.close();
    standby.get();
  }

  @Test
  void aPredecessorIsNotOfferedForDeletion() throws Exception {
    useNode();
    revoke("orders", it -> it.fencedBy(fence(() -> {})));
    assertThat(await("No leader")).contains("dead or cut off");
    follow("show");

    campaign("orders", "bert", it -> it);
    await("Blocked");
    placeholders.put("<fence>", "ledger");
    follow("fence retire");
    awaitNo("Blocked");
  }

  @Test
  void aLockDelayIsEndedAndAPausedElectionResumed() throws Exception {
    useNode();
    revoke("orders", it -> it.fencedBy(fence(() -> {})).lockDelay(Duration.ofHours(1)));
    await("Blocked");
    follow("confirm-dead");
    awaitNo("Blocked");

    run("pause orders");
    await("Paused");
    follow("resume");
    awaitNo("Paused");
  }

  @Test
  void aFailedClaimIsShownWithoutItsPassword() {
    useDatabase();
    Fence broken =
        fence(() -> {
          throw new IllegalStateException("no driver for postgres://db?password=Sesame");
        });
    campaign("orders", it -> it.fencedBy(broken));
    assertThat(await("Blocked") + follow("show"))
        .contains("postgres://db")
        .doesNotContain("Sesame");
  }

  @Test
  void failingWorkIsShown() {
    useDatabase();
    campaign("mail", it -> it.metadata(ServiceErrors.metadata(Optional.of("no broker"))));
    await("Failing");
    assertThat(follow("show")).contains("no broker");

    end("orders", "error: no table");
    await("No leader");
    assertThat(follow("show")).contains("no table");

    for (int i = 0; i < 3; i++) {
      CommandLineRun.at(uri, "run", "worker", "--", "false");
    }
    await("Flapping");
    assertThat(follow("show")).contains("exit code 1");
  }

  @Test
  void lostLeasesLeadToTheDoctor() {
    useDatabase();
    for (int i = 0; i < 3; i++) {
      Candidacy candidacy = campaign("orders", CampaignConfig.Builder::finishAfterLoss);
      leadership(candidacy).giveUp("paused");
      candidacy.finished().toCompletableFuture().join();
    }
    await("Flapping");
    placeholders.put("<ttl>", "60s");
    follow("doctor");
  }

  @Test
  void unownedShardsAndAnUnreadableScheduleAreShown() {
    useDatabase();
    end("mail/shard/0", "");
    await("No owner");
    assertThat(follow("list")).contains("mail/shard/0");

    end("backup", "[job cron=1,Mars/Olympus,0_2_*_*_*]");
    await("Unreadable schedule");
    assertThat(follow("show")).contains("UNREADABLE");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "cron=1,UTC,@yearly | --cron @yearly --zone UTC",
        "every=86400000 at=02:00,UTC | --at 02:00 --zone UTC --max-attempts 1",
        "every=86400000 | --every 1d"
      })
  void aFailedOrOverdueCommandIsRunAgain(String schedule, String options) {
    useDatabase();
    placeholders.put("<options>", options);
    end("late", "[job %s ok=1000,5,0,]".formatted(schedule));
    await("Overdue");
    follow("run late");
    awaitNo("Overdue");

    end(
        "broken",
        "[job %s bad=%s,5,1,FAILED, tries=1,%2$s]"
            .formatted(schedule, Instant.now().toEpochMilli()));
    await("Failed");
    follow("run broken");
    awaitNo("Failed");
    ui.awaitData("jobs", "\"matches\":2");
  }

  @Test
  void aStuckLockIsFoundAndFreed() {
    useDatabase();
    Bytes key = Bytes.utf8("[job lock=1 key=3432]");
    leadership(campaign("orders/lock/136", "anna#lock", it -> it.metadata(key).finishAfterLoss()));
    Candidacy waiter = campaign("orders/lock/136", "bert#lock", it -> it.metadata(key));
    await("Long hold");
    assertThat(follow("show")).contains("anna#lock");
    follow("revoke");
    leadership(waiter);

    offered.add(
        parse(ui.awaitData("group?name=orders/lock/*", "findKey")).get("findKey").getAsString());
    placeholders.put("<key>", "42");
    follow("show");
  }

  @Test
  void aJobInTheTableIsRepeatedResumedOrRemoved() throws Exception {
    useDatabase();
    JobsApplication application = open(new JobsApplication(uri, uri));
    application.failOnce("export", "no luck");
    await("Failed");
    follow("jobs run");
    awaitNo("Failed");

    application.jobs.pause("export");
    await("Paused");
    follow("jobs resume");
    awaitNo("Paused");

    application.deployAndMiss("invoices");
    await("Overdue");
    follow("jobs history");
    follow("jobs remove");
    awaitNo("Overdue");
  }

  @Test
  void aJobsAttemptsAreListedAndAStuckOneIsCancelled() throws Exception {
    useDatabase();
    JobsApplication application = open(new JobsApplication(uri, uri));
    open(application.failOnSchedule("mail", "no broker"));
    await("Retrying");
    assertThat(follow("jobs history")).contains("no broker");

    CompletableFuture<Void> stuck = new CompletableFuture<>();
    opened.push(() -> stuck.complete(null));
    application.jobs.schedule(
        JobDefinition.onRequest("export"),
        _ -> {
          if (application.jobs.history("export", 20).size() == 20) {
            stuck.get();
          }
        });
    for (int i = 1; i <= 20; i++) {
      int runs = i;
      Await.until(() ->
          application.jobs.history("export", 1).stream()
              .allMatch(it -> it.finishedAt().isPresent()));
      application.jobs.runNow("export");
      Await.until(() -> application.jobs.history("export", 20).size() == runs);
    }
    application.execute(
        "UPDATE incumbent_job SET started_at = started_at - 3600000 WHERE run = 20");
    await("Slow");
    follow("jobs history");
    follow("jobs cancel");
    awaitNo("Slow");

    JsonObject page = parse(ui.awaitData("election?name=job/export", "olderCommand"));
    offered.add(page.getAsJsonObject("job").get("olderCommand").getAsString());
    assertThat(follow("jobs history")).hasLineCount(20);
  }

  @Test
  void aLostNodeIsReplaced() throws Exception {
    List<Node> nodes = useCluster();
    nodes.get(2).close();
    await("Node down", address(2));
    open(Node.start(config(3, "new").join(true).build()));
    placeholders.put("<new-address>", address(3));
    follow("member replace");

    run("member remove " + address(3));
    await("Membership");
    follow("member list");
  }

  @Test
  void aClusterWithoutAQuorumIsRestartedOrRestored() throws Exception {
    List<Node> nodes = useCluster();
    run("run orders -- true");
    Await.until(() ->
        CommandLineRun.at("incumbent://" + address(0), "list", "--stale").out().contains("orders"));
    nodes.get(1).close();
    nodes.get(2).close();
    await("No quorum");
    Node restarted = member(1, "node1");
    follow("status --wait");

    restarted.close();
    List<Node> remaining = List.of(nodes.get(0), member(1, "empty1"), member(2, "empty2"));
    await("No quorum", "majority is lost");
    remaining.forEach(Node::close);
    Path backup = directory.resolve("survivor.bak");
    placeholders.put("survivor.bak", backup.toString());
    placeholders.put("<directory>", directory.resolve("node0").toString());
    follow("backup");

    run("restore " + backup + " --data " + directory.resolve("single"));
    useNode();
    await("Blocked", "restored from a backup");
    follow("status");
  }

  /** These need a full disk or another network, so a real node's report is altered. */
  @ParameterizedTest
  @CsvSource({
    "disk.nearly.full, Disk nearly full, status",
    "tls.required, Security, status",
    "none, Security, certs init"
  })
  void aNodesWarningIsFollowed(String counter, String title, String command) throws Exception {
    useNode();
    Coordinator altered =
        (Coordinator)
            Proxy.newProxyInstance(
                Coordinator.class.getClassLoader(),
                new Class<?>[] {Coordinator.class},
                (_, method, arguments) ->
                    method.getName().equals("nodes")
                        ? List.of(insecure(client.nodes().getFirst().view().orElseThrow(), counter))
                        : method.invoke(client, arguments));
    Output output = new Output(System.out, System.err, false, true);
    var pages = open(new Dashboard(altered, Dashboard.Settings.of(uri), output)).pages();
    attention = () -> pages.get("/data/attention").render(Map.of()).text();
    await(title);
    placeholders.put("<directory>", directory.resolve("pki").toString());
    follow(command);
  }

  private static NodeReport insecure(NodeView it, String counter) {
    var counters = new TreeMap<>(it.counters());
    counters.put(counter, 1L);
    if (counter.startsWith("tls")) {
      counters.put("tls.expiry.epoch.seconds", Instant.now().getEpochSecond() + 3_600);
    }
    NodeView view =
        new NodeView(
            it.cluster(),
            it.node(),
            it.address(),
            it.role(),
            it.ready(),
            it.quorum(),
            it.term(),
            it.leader(),
            it.lastApplied(),
            it.lastCommitted(),
            it.snapshotIndex(),
            it.ageMillis(),
            true,
            it.voters(),
            counters);
    return new NodeReport(it.address(), Optional.of(view), Optional.empty());
  }

  private String await(String title) {
    return await(title, "");
  }

  /** Waits for a concern that contains the text, notes its commands, and returns its detail. */
  private String await(String title, String text) {
    List<JsonObject> found = new ArrayList<>();
    Await.until(
        () -> title + " in " + attention.get(),
        () -> found.addAll(concerns(title).filter(it -> it.toString().contains(text)).toList()));
    for (JsonElement remedy : found.getFirst().getAsJsonArray("remedies")) {
      offered.add(remedy.getAsJsonObject().get("command").getAsString());
    }
    return found.getFirst().get("detail").getAsString();
  }

  private void awaitNo(String title) {
    Await.until(
        () -> "no " + title + " in " + attention.get(), () -> concerns(title).findAny().isEmpty());
  }

  private Stream<JsonObject> concerns(String title) {
    JsonObject page = parse(attention.get());
    return Stream.of("concerns", "nodeConcerns")
        .flatMap(it -> page.getAsJsonArray(it).asList().stream())
        .map(JsonElement::getAsJsonObject)
        .filter(it -> it.get("title").getAsString().equals(title));
  }

  private static JsonObject parse(String json) {
    return JsonParser.parseString(json).getAsJsonObject();
  }

  /** Runs the next offered command, which must start with these words, and returns its output. */
  private String follow(String start) {
    return run(take(start));
  }

  private String take(String start) {
    String line = offered.remove();
    assertThat(line).startsWith("incumbent " + start);
    for (Map.Entry<String, String> it : placeholders.entrySet()) {
      line = line.replace(it.getKey(), it.getValue());
    }
    return line.substring("incumbent ".length());
  }

  private String run(String line) {
    Map<String, String> environment = Map.of("INCUMBENT_COORDINATOR", uri);
    CommandLineRun run =
        CommandLineRun.with(environment, "", ("--timeout 60s " + line).split(" ", -1));
    assertThat(run.exitCode()).as("%s: %s", line, run).isZero();
    return run.out();
  }

  private void useDatabase() {
    uri = "jdbc:sqlite:" + directory.resolve("app.db");
    CommandLineRun.setUpStore(uri);
    watch();
  }

  private void useNode() throws InterruptedException {
    Node node = open(Node.start(config(3, "single").bootstrap(true).build()));
    assertThat(node.awaitReady(Duration.ofMinutes(1))).isTrue();
    uri = node.uri();
    watch();
  }

  private List<Node> useCluster() throws InterruptedException {
    List<Node> nodes = List.of(member(0, "node0"), member(1, "node1"), member(2, "node2"));
    for (Node node : nodes) {
      assertThat(node.awaitReady(Duration.ofMinutes(1))).isTrue();
    }
    uri = "incumbent://" + String.join(",", address(0), address(1), address(2));
    watch();
    return nodes;
  }

  private void watch() {
    client =
        open(Coordinators.connect(uri, ClientConfig.of("test").withTtl(Duration.ofSeconds(20))));
    ui = open(new RunningUi(uri, "200ms", "5s"));
    attention = () -> ui.awaitData("attention", "nodeConcerns");
  }

  private Node member(int index, String data) {
    return open(
        Node.start(
            config(index, data)
                .peers(address(0), address(1), address(2))
                .bootstrap(true)
                .join(true)
                .build()));
  }

  private NodeConfig.Builder config(int index, String data) {
    return NodeConfig.of(address(index), directory.resolve(data))
        .raftPort(ports.get(4 + index))
        .electionTimeout(Duration.ofSeconds(1), Duration.ofSeconds(2));
  }

  private String address(int index) {
    return "127.0.0.1:" + ports.get(index);
  }

  private <T extends AutoCloseable> T open(T resource) {
    opened.push(resource);
    return resource;
  }

  private Candidacy campaign(String election, UnaryOperator<CampaignConfig.Builder> options) {
    return campaign(election, "anna", options);
  }

  private Candidacy campaign(
      String election, String candidate, UnaryOperator<CampaignConfig.Builder> options) {
    var config = CampaignConfig.of(new ElectionName(election), new CandidateName(candidate));
    return client.campaign(options.apply(config).build(), it -> it.stopSignal().await());
  }

  private static Leadership leadership(Candidacy candidacy) {
    Await.until(() -> candidacy.findLeadership().isPresent());
    return candidacy.findLeadership().orElseThrow();
  }

  /** Leaves a leadership in the history that was released with this note. */
  private void end(String election, String note) {
    var config = CampaignConfig.of(new ElectionName(election), new CandidateName("anna")).build();
    client.campaign(config, it -> it.annotateEnd(note)).finished().toCompletableFuture().join();
  }

  /** Only a leadership that ends immediately leaves a predecessor. */
  private void revoke(String election, UnaryOperator<CampaignConfig.Builder> options) {
    Candidacy candidacy =
        campaign(election, it -> options.apply(it).fastFailover().finishAfterLoss());
    run("revoke " + election + " --token " + leadership(candidacy).token());
    candidacy.finished().toCompletableFuture().join();
  }

  private static Fence fence(Runnable onClaim) {
    return new Fence() {
      @Override
      public String name() {
        return "ledger";
      }

      @Override
      public void claim(Claim claim) {
        onClaim.run();
      }
    };
  }
}

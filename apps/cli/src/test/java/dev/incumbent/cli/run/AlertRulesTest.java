package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpServer;
import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.certs.CertificateAuthority;
import dev.incumbent.certs.Validity;
import dev.incumbent.cli.ClassArchive;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.election.Candidacy;
import dev.incumbent.fence.jdbc.DriverDataSource;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.hosts.Ports;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.locks.LockListener;
import dev.incumbent.locks.LockTimeoutException;
import dev.incumbent.locks.Locks;
import dev.incumbent.output.PrometheusText;
import dev.incumbent.shards.Shards;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every shipped alert, from the fault to a real Prometheus. The tests share one scene with every
 * kind of work, which starts healthy and receives one fault after another.
 */
@Tag("cli")
@Timeout(400)
@ExtendWith(ClassArchive.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AlertRulesTest {
  private static final String FIRING = "ALERTS{alertstate='firing'}";
  private static final String EVERY_15_S = "*/15 * * * * *";

  private final CertificateAuthority authority = CertificateAuthority.create();
  private final List<String> addresses =
      Ports.free(8).stream().map(it -> "127.0.0.1:" + it).toList();
  private final Deque<AutoCloseable> started = new ArrayDeque<>();
  private final Set<String> fired = new TreeSet<>();
  private final List<Shards> members = new ArrayList<>();
  private final LockMeters lockMeters = new LockMeters();
  private Path directory;
  private String uri;
  private String database;
  private RunProcess node;
  private RunProcess exporter;
  private Prometheus prometheus;
  private Incumbent application;
  private Jobs jobs;
  private Candidacy standby;

  @BeforeAll
  @Timeout(400)
  void startScene(@TempDir Path temporary) throws Exception {
    directory = temporary;
    database = "jdbc:sqlite:" + directory.resolve("app.db");
    uri = uriOf("admin", Validity.DEFAULT);
    startNode();
    startApplication();
    serveProblems();
    exporter =
        start(
            uri,
            "exporter",
            "--interval=500ms",
            "--timeout=20s",
            "--url",
            database,
            "--http",
            addresses.get(3));
    start(uri, "run", "orders", "--ttl=60s", "--http", addresses.get(4), "--", "sleep", "900")
        .awaitSaid("leads");
    standby = application.lead("orders", it -> it.stopSignal().await());
    start(
        uri,
        "run",
        "tick",
        "--ttl=60s",
        "--cron",
        EVERY_15_S,
        "--http",
        addresses.get(5),
        "--",
        "true");
    assertThat(run("run backup --every 1d -- true").exitCode()).isZero();
    assertThat(run("run migrate --once -- true").exitCode()).isZero();
    assertThat(run("run cleanup --wait 0 -- true").exitCode()).isZero();
    prometheus =
        keep(
            new Prometheus(
                directory,
                Map.of(
                    "incumbent", addresses.subList(2, 3),
                    "exporter", addresses.subList(3, 4),
                    "candidates", addresses.subList(4, 8))));
  }

  private void startNode() throws Exception {
    Path library = directory.resolve("bad-disk.so");
    String source = "src/test/resources/prometheus/bad-disk.c";
    Process gcc =
        new ProcessBuilder("gcc", "-shared", "-fPIC", "-o", library.toString(), source).start();
    assertThat(gcc.waitFor()).isZero();
    List<String> line = new ArrayList<>(RunProcess.commandLine());
    line.addAll(List.of("server", "--bootstrap", "--listen", addresses.get(0)));
    line.addAll(
        List.of("--raft-port", addresses.get(1).split(":", -1)[1], "--http", addresses.get(2)));
    line.addAll(List.of("--data", directory.resolve("node").toString()));
    line.addAll(List.of("--credential", credential("node", "node", Validity.DEFAULT).toString()));
    Path log = directory.resolve("node.log");
    ProcessBuilder builder =
        new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().put("LD_PRELOAD", library.toString());
    builder.environment().put("SLOW_DISK", directory.resolve("slow").toString());
    builder.environment().put("FULL_DISK", directory.resolve("full").toString());
    node = keep(new RunProcess(builder.start(), log));
    assertThat(run("status --wait=120s").exitCode()).as(node.text()).isZero();
  }

  private void startApplication() {
    application = connect(uri);
    application.lead("digest", LeadOptions.every(Duration.ofHours(1)), _ -> {});
    for (Incumbent replica : List.of(application, connect(uri))) {
      members.add(
          keep(Shards.of(replica, "accounts").count(4).start(it -> it.stopSignal().await())));
    }
    jobs =
        keep(
            Jobs.builder(application, FencedDataSource.of(new DriverDataSource(database, "", "")))
                .build());
    jobs.schedule(JobDefinition.of("invoices", EVERY_15_S, ZoneOffset.UTC), _ -> {});
    jobs.schedule(JobDefinition.of("leap", "0 4 29 2 *", ZoneOffset.UTC), _ -> {});
    jobs.store().skipNext("leap");
    CountDownLatch running = new CountDownLatch(1);
    jobs.schedule(
        JobDefinition.onRequest("cancelled"),
        _ -> {
          running.countDown();
          new CountDownLatch(1).await();
        });
    jobs.runNow("cancelled");
    Await.until(() -> running.getCount() == 0);
    jobs.store().cancel("cancelled");
  }

  /** Stands for the application's own metrics page. */
  private void serveProblems() throws IOException {
    int port = Integer.parseInt(addresses.get(7).split(":", -1)[1]);
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
    server.createContext(
        "/metrics",
        exchange -> {
          try (exchange) {
            String text =
                new PrometheusText().problems(application.coordinator().problems())
                    + lockMeters.text();
            exchange.getResponseHeaders().add("Content-Type", "text/plain; version=0.0.4");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(text.getBytes(StandardCharsets.UTF_8));
          }
        });
    server.start();
    started.push(() -> server.stop(0));
  }

  @AfterAll
  void stopScene() throws Exception {
    while (!started.isEmpty()) {
      started.pop().close();
    }
  }

  @Test
  @Order(1)
  void noAlertFiresForHealthyWork() {
    prometheus.await("count(count by (kind) (incumbent_election_info)) == 5");
    prometheus.await(
        "count(incumbent_job_last_success_timestamp_seconds{election=~'tick|digest|job/invoices'}) == 3");
    prometheus.await("incumbent_job_running{election='job/cancelled'} == 0");
    prometheus.await("count(incumbent_leading) == 2");
    // More than a period of the jobs. A busy machine may cause real alerts before that.
    prometheus.await(
        "count_over_time(incumbent_node_leading[20s]) >= 8 and on () incumbent_node_leading offset 20s"
            + " and on () absent_over_time("
            + FIRING
            + "[20s])");
  }

  @Test
  @Order(2)
  void aJobOfAnyKindFails() throws Exception {
    fires(
        () -> {
          run("run report --every 1d -- false");
          application.lead(
              "java", LeadOptions.every(Duration.ofDays(1)).maxAttempts(1), _ -> fail());
          jobs.schedule(JobDefinition.onRequest("export"), _ -> fail());
          jobs.runNow("export");
        },
        "JobFailed election='report'",
        "JobFailed election='java'",
        "JobFailed election='job/export'");
  }

  @Test
  @Order(2)
  void aRunWaitsForItsRetry() throws Exception {
    fires(
        () ->
            jobs.schedule(
                JobDefinition.of("import", EVERY_15_S, ZoneOffset.UTC)
                    .backoff(Duration.ofMinutes(5)),
                _ -> fail()),
        "JobRetrying election='job/import'");
  }

  @Test
  @Order(3)
  void aJobOfAnyKindIsOverdue() throws Exception {
    fires(
        () -> {
          run("run forgotten --every 1s -- true");
          jobs.schedule(JobDefinition.of("retired", "0 4 29 2 *", ZoneOffset.UTC), _ -> {});
          jobs.unschedule("retired");
          // Its last replica stopped a day ago.
          execute(
              "UPDATE incumbent_job SET schedule = '0 * * * * Z', closed = '%1$d %1$d:%1$d' WHERE job = 'retired'"
                  .formatted(Instant.now().minus(Duration.ofDays(1)).getEpochSecond()));
        },
        "JobOverdue election='forgotten'",
        "JobOverdue election='job/retired'");
  }

  @Test
  @Order(3)
  void aQueuedRowFailsOrWaits() throws Exception {
    CountDownLatch ends = new CountDownLatch(1);
    fires(
        () -> {
          jobs.handle(JobDefinition.onRequest("pay").maxAttempts(1), _ -> fail());
          jobs.queue().enqueue("pay");
          Await.until(() -> jobs.store().queue().get("pay").failed() == 1);
          jobs.handle(JobDefinition.onRequest("slow"), _ -> ends.await());
          List.of("orphan", "slow", "slow").forEach(jobs.queue()::enqueue);
          execute("UPDATE incumbent_queue SET due = due - 86400000");
        },
        "QueueFailed name='pay'",
        "QueueOverdue name='orphan'",
        "QueueBacklog name='slow'");
    ends.countDown();
  }

  @Test
  @Order(3)
  void aJobHasAnUnknownTimeZone() throws Exception {
    jobs.schedule(JobDefinition.of("abroad", "0 4 29 2 *", ZoneOffset.UTC), _ -> {});
    jobs.unschedule("abroad");
    fires(
        () ->
            execute(
                "UPDATE incumbent_job SET schedule = '0 * * * * Mars/Base' WHERE job = 'abroad'"),
        "JobUnreadable election='job/abroad'");
  }

  @Test
  @Order(4)
  void aServiceOrAShardLosesItsCandidates() throws Exception {
    fires(
        () -> {
          standby.close();
          run("run migration -- true");
          Candidacy mailer = application.lead("mailer", it -> it.stopSignal().await());
          Await.until(() -> mailer.findLeadership().isPresent());
          mailer.close();
          members.forEach(Shards::close);
        },
        "ElectionNoStandby election='orders'",
        "ElectionNoLeader election='mailer'",
        "ShardsUnowned group='accounts'");
    assertThat(prometheus.query("ALERTS{group='accounts'}")).hasSize(1);
    assertThat(prometheus.query("ALERTS{election='migration'}")).isEmpty();
  }

  @Test
  @Order(5)
  void aServiceKeepsFailing() throws Exception {
    fires(
        () -> {
          IntStream.range(0, 3).forEach(_ -> run("run worker -- false"));
          application.lead("consumer", _ -> fail());
        },
        "ElectionFlapping election='worker'",
        "ElectionFlapping election='consumer'");
    assertThat(run("show consumer").out()).contains("last error IllegalStateException: no luck");
  }

  @Test
  @Order(5)
  void shardWorkKeepsFailing() throws Exception {
    fires(
        () -> keep(Shards.of(application, "mail").count(1).start(_ -> fail())),
        "WorkFailing group='mail'",
        "WorkProblem problem='failing'");
  }

  @Test
  @Order(5)
  void anAttemptHangs() throws Exception {
    Semaphore permits = new Semaphore(1);
    jobs.schedule(JobDefinition.onRequest("hung"), _ -> permits.acquire());
    jobs.runNow("hung");
    Await.until(() -> jobs.store().get("hung").lastSuccess().isPresent());
    jobs.runNow("hung");
    Await.until(permits::hasQueuedThreads);
    try {
      fires(
          () ->
              execute(
                  "UPDATE incumbent_job SET started_at = started_at - 3600000 WHERE job = 'hung' AND state = 'running'"),
          "JobSlow election='job/hung'",
          "WorkProblem problem='slow'");
    } finally {
      permits.release();
    }
  }

  @Test
  @Order(5)
  void aLockIsStuckAndItsCallersTimeOut() throws Exception {
    Locks one = Locks.builder(application, "stock").candidate("one").listener(lockMeters).build();
    Locks two = Locks.builder(connect(uri), "stock").candidate("two").listener(lockMeters).build();
    prometheus.await("incumbent_lock_timeouts_total == 0");
    Duration wait = Duration.ofMinutes(2);
    CountDownLatch done = new CountDownLatch(1);
    try {
      fires(
          () -> {
            new Thread(
                    new FutureTask<>(
                        () -> one.call(42, wait, _ -> done.await(5, TimeUnit.MINUTES))))
                .start();
            Await.until(() -> lockMeters.heldSince.isPresent());
            for (int i = 0; i < 10; i++) {
              assertThatThrownBy(() -> two.call(42, Duration.ofMillis(100), _ -> 0))
                  .isInstanceOf(LockTimeoutException.class);
            }
            new Thread(new FutureTask<>(() -> two.call(42, wait, _ -> 0))).start();
          },
          "LockTimeouts name='stock'",
          "LockBodySlow name='stock'",
          "LockLongHold group='stock'");
    } finally {
      done.countDown();
    }
    prometheus.await("absent(ALERTS{alertname=~'IncumbentLock(LongHold|BodySlow)'})");
  }

  @Test
  @Order(6)
  void anElectionIsPausedOrBlocked() throws Exception {
    fires(
        () -> {
          run("pause backup");
          jobs.pause("leap");
          RunProcess holder =
              start(uri, "run", "payments", "--lock-delay=1h", "--", "sleep", "900");
          holder.awaitSaid("leads");
          holder.close();
        },
        "ElectionPaused election='backup'",
        "ElectionPaused election='job/leap'",
        "ElectionBlocked election='payments'");
  }

  @Test
  @Order(7)
  void aSecondLeaderAppears() throws Exception {
    fires(
        () -> {
          String other = "jdbc:sqlite:" + directory.resolve("other.db");
          start(
              other,
              "run",
              "orders",
              "--ttl=60s",
              "--http",
              addresses.get(6),
              "--",
              "sleep",
              "900");
        },
        "TwoLeaders election='orders'");
    fires(() -> started.pop().close(), "ReplicaDown instance='" + addresses.get(6) + "'");
    fires(
        () -> {
          JsonObject past =
              JsonParser.parseString(run("show worker --json").out())
                  .getAsJsonObject()
                  .getAsJsonArray("history")
                  .get(1)
                  .getAsJsonObject();
          run(
              "put key value --election worker --token %s --grant %s"
                  .formatted(past.get("token"), past.get("grant").getAsString()));
        },
        "StaleWrites");
  }

  @Test
  @Order(8)
  void theDiskIsSlowAndNearlyFull() throws Exception {
    fires(
        () -> {
          Files.createFile(directory.resolve("full"));
          Files.createFile(directory.resolve("slow"));
        },
        "DiskNearlyFull",
        "SlowDiskSync",
        "SlowCommit");
    Files.delete(directory.resolve("slow"));
  }

  @Test
  @Order(9)
  void certificatesExpireAndTokensRunOut() throws Exception {
    Duration week = Duration.ofDays(7);
    fires(
        () -> {
          connect(uriOf("expiring", week)).lead("expiring", it -> it.stopSignal().await());
          credential("node", "node", week);
          run("raise-floor mailer --force --above " + (FencingToken.MAX_VALUE - 1_000_000_000));
        },
        "ClientCertificateExpires",
        "CertificateExpires",
        "TokensRunOut");
    fires(
        () -> Files.writeString(directory.resolve("node.pem"), "cut off"), "CredentialNotReloaded");
  }

  @Test
  @Order(10)
  void theJobTableAndThenTheClusterAndTheExporterFail() throws Exception {
    jobs.close();
    fires(() -> execute("DROP TABLE incumbent_job"), "JobTableUnreadable");
    fires(node::close, "NoQuorum", "NodeDown", "CoordinatorUnreachable", "CannotLead");
    fires(exporter::close, "ExporterMissing");
  }

  /** Only a store can have a damaged entry, so another exporter takes the first one's address. */
  @Test
  @Order(11)
  void anEntryOfAStoreIsDamaged() throws Exception {
    assertThat(start(database, "run", "broken", "--", "true").exitCode()).isZero();
    execute("UPDATE incumbent_election SET body = x'01' WHERE election = 'broken'");

    fires(
        () -> start(database, "exporter", "--interval=500ms", "--http", addresses.get(3)),
        "ElectionUnreadable election='broken'");
  }

  @Test
  @Order(12)
  void everyShippedAlertHasFired() {
    assertThat(fired).isEqualTo(prometheus.alerts);
  }

  /** Stands for Micrometer. {@code LockMetricsTest} checks that it has these names. */
  private static final class LockMeters implements LockListener {
    private final AtomicInteger timeouts = new AtomicInteger();
    private volatile Optional<Instant> heldSince = Optional.empty();

    @Override
    public void acquired(String name, Duration waited) {
      heldSince = Optional.of(Instant.now());
    }

    @Override
    public void released(String name, Duration held, boolean expired) {
      heldSince = Optional.empty();
    }

    @Override
    public void timedOut(String name, Duration waited) {
      timeouts.incrementAndGet();
    }

    String text() {
      long seconds =
          heldSince.map(it -> Duration.between(it, Instant.now()).toSeconds()).orElse(0L);
      return """
      incumbent_lock_timeouts_total{name="stock"} %d
      incumbent_lock_held_longest_seconds{name="stock"} %d
      """
          .formatted(timeouts.get(), seconds);
    }
  }

  private interface Fault {
    void inject() throws Exception;
  }

  /**
   * @param alerts each a name without its prefix, and optionally a label
   */
  private void fires(Fault fault, String... alerts) throws Exception {
    Map<String, String> names = new LinkedHashMap<>();
    for (String alert : alerts) {
      String[] parts = (alert + " ").split(" ", -1);
      String query =
          "ALERTS{alertstate='firing', alertname='Incumbent%s', %s}".formatted(parts[0], parts[1]);
      names.put(query, "Incumbent" + parts[0]);
      prometheus.await("absent(" + query + ")");
    }
    fault.inject();
    names.forEach((query, name) -> {
      prometheus.await(query);
      fired.add(name);
    });
  }

  private static void fail() {
    throw new IllegalStateException("no luck");
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection =
            new DriverDataSource(database + "?busy_timeout=60000", "", "").getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private Path credential(String name, String permission, Duration lifetime) throws IOException {
    String pem =
        authority.credential(
            authority.issue(name, List.of("incumbent:" + permission), Validity.of(lifetime)));
    return Files.writeString(directory.resolve(name + ".pem"), pem);
  }

  private String uriOf(String client, Duration lifetime) throws IOException {
    return "incumbent://"
        + addresses.getFirst()
        + "?credential="
        + credential(client, "admin", lifetime);
  }

  private Incumbent connect(String address) {
    return keep(
        Incumbent.connect(address, ClientConfig.of("replica").withTtl(Duration.ofSeconds(20))));
  }

  private CommandLineRun run(String words) {
    return CommandLineRun.at(uri, ("--timeout 60s " + words).split(" ", -1));
  }

  private RunProcess start(String coordinator, String... words) throws IOException {
    String[] line =
        Stream.concat(Stream.of("--coordinator", coordinator), Stream.of(words))
            .toArray(String[]::new);
    return keep(RunProcess.start(directory.resolve(started.size() + ".log"), line));
  }

  private <T extends AutoCloseable> T keep(T resource) {
    started.push(resource);
    return resource;
  }
}

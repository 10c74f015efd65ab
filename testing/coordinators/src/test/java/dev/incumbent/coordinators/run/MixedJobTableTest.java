package dev.incumbent.coordinators.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A replica of the last release obeys this version's controls, and shares its table. */
@Tag("postgresql")
@Timeout(900)
final class MixedJobTableTest {
  private static final String REPLICA =
      """
      import dev.incumbent.Incumbent;
      import dev.incumbent.fence.jdbc.FencedDataSource;
      import dev.incumbent.jobs.*;
      import java.nio.file.*;
      import java.time.*;

      class Replica {
        public static void main(String[] arguments) {
          var database = new org.postgresql.ds.PGSimpleDataSource();
          database.setURL(arguments[0]);
          Jobs jobs = Jobs.builder(Incumbent.connect(database), FencedDataSource.of(database))%s.build();
          TransactionalJobTask write = (run, tx) -> tx.createStatement().execute(
              "INSERT INTO effect VALUES ('" + run.job() + "', " + run.scheduledFor().toEpochMilli() + ")");
          jobs.scheduleTransactional(JobDefinition.of("night", "30 2 29 2 *", ZoneId.of("CET"))%s, write);
          jobs.scheduleTransactional(JobDefinition.onRequest("slow"), (run, tx) -> {
            write.run(run, tx);
            while (!Files.exists(Path.of("continue"))) {
              Thread.sleep(50);
            }
          });
          jobs.scheduleTransactional(JobDefinition.of("tick", "*/2 * * * * *", ZoneOffset.UTC).catchUp(999), write);
          System.out.println("scheduled");
        }
      }
      """;

  /** Takes the host's zone, and the hours of the two jobs. */
  private static final String WITHOUT_ZONE =
      """
      import dev.incumbent.Incumbent;
      import dev.incumbent.fence.jdbc.FencedDataSource;
      import dev.incumbent.jobs.*;
      import java.nio.file.*;
      import java.time.*;

      class Replica {
        public static void main(String[] arguments) {
          java.util.TimeZone.setDefault(java.util.TimeZone.getTimeZone("%1$s"));
          var database = new org.postgresql.ds.PGSimpleDataSource();
          database.setURL(arguments[0]);
          Incumbent incumbent = Incumbent.connect(database);
          Jobs jobs = Jobs.builder(incumbent, FencedDataSource.of(database))
              .application("shop").shutdownTimeout(Duration.ZERO).build();
          Runtime.getRuntime().addShutdownHook(new Thread(() -> { jobs.close(); incumbent.close(); }));
          TransactionalJobTask write = (run, tx) -> tx.createStatement().execute(
              "INSERT INTO effect VALUES ('" + run.job() + "', " + run.scheduledFor().toEpochMilli() + ")");
          jobs.scheduleTransactional(JobDefinition.of("tick", "*/2 * %2$s * * *").catchUp(999), write);
          jobs.scheduleTransactional(JobDefinition.of("later", "*/2 * %3$s * * *"), write);
          jobs.schedule(JobDefinition.onRequest("pay").maxAttempts(2), run -> {
            Files.writeString(Path.of("key" + run.attempt()), run.idempotencyKey());
            Thread.sleep(run.attempt() == 1 ? Long.MAX_VALUE : 0);
          });
          System.out.println("scheduled");
        }
      }
      """;

  private static final ZoneId STORED = ZoneId.of("Asia/Tokyo");
  private static final ZoneId OTHER = ZoneId.of("America/Lima");

  @TempDir Path directory;
  private final List<Process> replicas = new ArrayList<>();
  private PostgresServer server;
  private String url = "";

  @BeforeAll
  static void buildReleasedJar() throws Exception {
    ReleasedJar.path();
  }

  @BeforeEach
  void startServer() throws Exception {
    server = PostgresServer.begin();
    url = server.url(server.port());
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE TABLE effect (job TEXT, instant BIGINT)");
    }
  }

  @AfterEach
  void stop() throws Exception {
    for (Process replica : replicas) {
      replica.destroyForcibly().waitFor();
    }
    server.stop();
  }

  @Test
  void j5_anOldReplicaObeysCancellationsAndSkipsAndRunsBesideANewOne() throws Exception {
    start("old", ReleasedJar.path(), REPLICA.formatted("", ""));
    cancelsARun();
    skipsInstants();

    String adjusted = REPLICA.formatted(".application(\"shop\")", ".adjustForDst()");
    Process newReplica = start("new", RunnableJar.JAR, adjusted);
    awaitTickAfter(System.currentTimeMillis() + 4_000);
    newReplica.destroyForcibly().waitFor();

    awaitTickAfter(System.currentTimeMillis());
    assertThat(effects("tick")).doesNotHaveDuplicates();
    assertThat(jobs(ReleasedJar.path(), "list"))
        .containsPattern("night .*cron '30 2 29 2 \\*' CET");
    assertThat(jobs(ReleasedJar.path(), "history slow")).contains("Cancelled by an operator");
    assertThat(Files.readString(directory.resolve("old.log"))).doesNotContain("No job starts");
  }

  /** A replica that used its own zone would stop "tick", and start "later". */
  @Test
  void j4_eachInstantRunsOnceThroughAnUpgradeToHostsInAnotherZoneAndBack() throws Exception {
    String now = comingHours(STORED);
    String later = comingHours(OTHER);
    String released = WITHOUT_ZONE.formatted(STORED, now, later);
    String current = WITHOUT_ZONE.formatted(OTHER, now, later);
    Process old = start("old", ReleasedJar.path(), released);
    jobs(ReleasedJar.path(), "run pay --for 2026-01-31T03:00:00Z");
    Await.until(() -> Files.exists(directory.resolve("key1")));

    Process first = start("first", RunnableJar.JAR, current);
    replace(old);
    Await.until(() -> Files.exists(directory.resolve("key2")));
    Process second = start("second", RunnableJar.JAR, current);
    replace(first);
    start("rolled-back", ReleasedJar.path(), released);
    replace(second);

    List<Long> ticks = effects("tick").stream().sorted().toList();
    assertThat(ticks)
        .isEqualTo(Stream.iterate(ticks.getFirst(), it -> it + 2_000).limit(ticks.size()).toList());
    assertThat(effects("later")).isEmpty();
    assertThat(directory.resolve("key1")).hasContent("pay@2026-01-31T03:00:00Z");
    assertThat(directory.resolve("key2")).hasSameTextualContentAs(directory.resolve("key1"));
    assertThat(directory.resolve("first.log")).content().contains("stored one, Asia/Tokyo");
    for (String name : List.of("old", "first", "second", "rolled-back")) {
      assertThat(directory.resolve(name + ".log"))
          .content()
          .doesNotContain("changes from", "stored its own again");
    }
  }

  private static String comingHours(ZoneId zone) {
    int hour = LocalTime.now(zone).getHour();
    return hour + "," + (hour + 1) % 24;
  }

  /** Lets some instants pass beside its successor, and some after it has stopped. */
  private void replace(Process replica) throws InterruptedException {
    awaitTickAfter(System.currentTimeMillis() + 4_000);
    replica.destroy();
    replica.waitFor();
    awaitTickAfter(System.currentTimeMillis() + 4_000);
  }

  private void cancelsARun() throws Exception {
    jobs(RunnableJar.JAR, "run slow --wait 60s");
    assertThat(jobs(RunnableJar.JAR, "cancel slow")).contains("run 1 of job 'slow' is cancelled");
    long cancelled = System.currentTimeMillis();
    Files.createFile(directory.resolve("continue"));

    jobs(RunnableJar.JAR, "run slow --wait 60s");
    Await.until(() -> !effects("slow").isEmpty());
    assertThat(effects("slow")).singleElement().matches(it -> it > cancelled);
  }

  private void skipsInstants() throws Exception {
    jobs(RunnableJar.JAR, "pause tick");
    long paused = System.currentTimeMillis();
    Await.until(() -> Instant.now().toEpochMilli() > paused + 2_000);
    long resumed = System.currentTimeMillis();
    jobs(RunnableJar.JAR, "resume tick --no-catch-up");
    String answer = jobs(RunnableJar.JAR, "skip tick --json");
    long skipped = Long.parseLong(answer.replaceAll("(?s).*skippedAtMillis\": ?(\\d+).*", "$1"));

    awaitTickAfter(skipped);
    assertThat(effects("tick"))
        .contains(skipped + 2_000)
        .doesNotContain(skipped)
        .noneMatch(it -> paused < it && it <= resumed);
  }

  private void awaitTickAfter(long millis) {
    Await.until(() -> effects("tick").stream().anyMatch(it -> it > millis));
  }

  private Process start(String name, Path jar, String source) throws Exception {
    Path file = Files.writeString(directory.resolve(name + ".java"), source);
    Path log = directory.resolve(name + ".log");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process replica =
        new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-cp", "" + jar, "" + file, url)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    replicas.add(replica);
    Await.until(() -> !replica.isAlive() || Files.readString(log).contains("scheduled"));
    assertThat(replica.isAlive()).as(Files.readString(log)).isTrue();
    return replica;
  }

  private String jobs(Path jar, String words) throws Exception {
    List<String> arguments = new ArrayList<>(List.of(("jobs " + words).split(" ", -1)));
    arguments.addAll(List.of("--url", url, "--timeout", "60s"));
    RunnableJar.Answer answer = RunnableJar.run(jar, directory, List.of(), arguments);
    assertThat(answer.exitCode()).as(answer.text()).isZero();
    return answer.text();
  }

  private List<Long> effects(String job) throws SQLException {
    List<Long> instants = new ArrayList<>();
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement();
        ResultSet rows =
            statement.executeQuery("SELECT instant FROM effect WHERE job = '" + job + "'")) {
      while (rows.next()) {
        instants.add(rows.getLong(1));
      }
    }
    return instants;
  }
}

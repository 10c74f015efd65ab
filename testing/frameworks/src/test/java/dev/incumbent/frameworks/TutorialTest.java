package dev.incumbent.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.frameworks.Database.Hold;
import dev.incumbent.frameworks.Database.Session;
import dev.incumbent.jobs.JobStore;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.postgresql.ds.PGSimpleDataSource;

/** The tutorial, with two processes of {@code examples/spring-job}. Its build runs the audit. */
@Tag("frameworks")
final class TutorialTest {
  private static Path jar;

  private final Map<String, Replica> replicas = new HashMap<>();
  private PostgresServer server;
  private Database database;
  private JobStore jobs;
  private Replica runner;
  private String firstAttempt;

  @BeforeAll
  @Timeout(3_600)
  static void build() throws Exception {
    jar = ExampleBuild.build("spring-job").resolve("spring-job.jar");
  }

  @BeforeEach
  void startTwoReplicas(TestInfo test) throws Exception {
    server = PostgresServer.begin();
    database = new Database(server.url());
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(server.url());
    jobs = JobStore.of(source);

    String method = test.getTestMethod().orElseThrow().getName();
    Path directory = ExampleBuild.TARGET.resolve(Path.of("logs", "spring-job", method));
    Files.createDirectories(directory);
    // The nightly run would add an invoice if it fell due during the test.
    Files.writeString(
        directory.resolve("application.properties"),
        "billing.delay=0s\nincumbent.jobs.cron-enabled=false\n");
    for (String name : List.of("a", "b")) {
      Replica replica = Replica.start(name, jar, server.url(), directory);
      replicas.put(name, replica);
      Await.until("see " + replica.logFile(), () -> replica.log().contains("Started SpringJob"));
    }
  }

  @AfterEach
  void stop() throws Exception {
    replicas.values().forEach(it -> it.process().destroyForcibly().onExit().join());
    server.destroy();
  }

  @Test
  void writesOneInvoiceIfTheRunnerIsKilled() throws Exception {
    pauseTheRunnerAfterItsInsert();

    runner.signal("KILL");

    assertOnlyTheSecondAttemptCommits();
  }

  @Test
  void writesOneInvoiceIfTheRunnerIsPaused() throws Exception {
    pauseTheRunnerAfterItsInsert();
    Await.until("the successor has written", () -> database.count("invoice") > 0);

    runner.signal("CONT");

    Await.until("see " + runner.logFile(), () -> runner.log().contains("attempt 1 in process"));
    runner.signal("TERM");
    runner.awaitExit();
    assertOnlyTheSecondAttemptCommits();
  }

  private void pauseTheRunnerAfterItsInsert() throws Exception {
    try (Hold hold = database.hold("invoice")) {
      assertThat(jobs.runNow("invoices")).isTrue();
      Session writer = hold.awaitWriter();
      runner = replicas.get(writer.replica());
      runner.signal("STOP");
      hold.release();
      firstAttempt = writer.awaitTransaction();
    }
  }

  private void assertOnlyTheSecondAttemptCommits() throws Exception {
    Await.until(
        "the run succeeds", () -> database.count("incumbent_job WHERE state = 'succeeded'") > 0);
    assertThat(database.awaitOutcome(firstAttempt)).isEqualTo("aborted");
    assertThat(database.count("invoice")).isOne();
    assertThat(jobs.history("invoices", 20))
        .singleElement()
        .satisfies(run -> assertThat(run.attempts()).isEqualTo(2));
  }
}

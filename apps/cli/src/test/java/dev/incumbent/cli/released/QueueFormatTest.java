package dev.incumbent.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.fence.jdbc.DriverDataSource;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobQueue;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.QueuedRun;
import dev.incumbent.jobs.UnknownOutcome;
import dev.incumbent.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stored format 9, the table of queued jobs, as a replica left it while a row was running. */
@Tag("cli")
@Tag("ci")
final class QueueFormatTest {
  @Test
  void readsEveryKindOfRowAndContinues(@TempDir Path directory) throws Exception {
    String url = "jdbc:sqlite:" + directory.resolve("queue.db") + "?busy_timeout=60000";
    DriverDataSource database = new DriverDataSource(url, "", "");
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.executeUpdate(Files.readString(Path.of("src/test/resources/formats/queue-9.sql")));
    }

    assertThat(CommandLineRun.of("jobs", "list", "--timeout=60s", "--url", url).out().lines())
        .satisfiesExactly(
            it -> assertThat(it).startsWith("mail  queued").endsWith("PAUSED"),
            it -> assertThat(it).startsWith("orphan  queued").contains("0 running, 0 failed"),
            it -> assertThat(it).startsWith("pay  queued; 0 due, 1 running, 3 failed"));
    JobQueue queue = JobQueue.of(database);
    QueuedRun again = queue.find("pay", "again").orElseThrow();
    assertThat(again.payload()).isEqualTo("später");
    assertThat(again.dueAt()).contains(Instant.parse("2100-01-01T00:00:00Z"));
    assertThat(queue.find("mail", "tenant").flatMap(QueuedRun::schedule).orElseThrow().zone())
        .hasToString("Europe/Berlin");

    List<String> payloads = new CopyOnWriteArrayList<>();
    try (Incumbent incumbent = Incumbent.connect(database);
        Jobs jobs =
            Jobs.builder(incumbent, FencedDataSource.of(database)).application("shop").build()) {
      jobs.handle(
          JobDefinition.onRequest("pay").onUnknownOutcome(UnknownOutcome.RUN_AGAIN).maxAttempts(3),
          run -> payloads.add(run.payload()));
      assertThat(jobs.store().queue().retryFailed("pay")).isEqualTo(3);
      Await.until(() -> payloads.size() == 4);
    }
    assertThat(payloads).contains("payload of fail", "payload of agai", "in flight");
  }
}

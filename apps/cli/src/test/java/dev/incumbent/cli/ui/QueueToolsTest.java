package dev.incumbent.cli.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.hosts.Ports;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobQueue;
import dev.incumbent.jobs.QueueStore;
import dev.incumbent.jobs.QueuedRun;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands, the exporter and the dashboard beside an application that has only a queue. */
@Tag("cli")
class QueueToolsTest {
  private static final String PAYLOAD = "card 4111";

  private final List<String> paid = new CopyOnWriteArrayList<>();
  private volatile boolean declines = true;
  private String uri;
  private JobsApplication application;
  private JobQueue queue;
  private QueueStore store;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    uri = "jdbc:sqlite:" + directory.resolve("app.db");
    application = new JobsApplication(uri, uri + "?busy_timeout=60000", true);
    queue = application.jobs.queue();
    store = application.jobs.store().queue();
    application.jobs.handle(
        JobDefinition.onRequest("pay").maxAttempts(1),
        run -> {
          if (declines) {
            throw new IllegalStateException("declined");
          }
          paid.add(run.key());
        });
    application.execute("DROP TABLE IF EXISTS incumbent_job");
  }

  @AfterEach
  void stop() {
    application.close();
  }

  private void failRows(String... keys) {
    int before = store.get("pay").failed();
    List.of(keys).forEach(key -> queue.enqueueOrReplace("pay", key, PAYLOAD));
    Await.until(() -> store.get("pay").failed() == before + keys.length);
  }

  private void enqueueLongAgo(String key) throws Exception {
    queue.enqueueOrReplace("orphan", key, PAYLOAD);
    application.execute("UPDATE incumbent_queue SET due = due - 3600000 WHERE job = 'orphan'");
  }

  private CommandLineRun jobs(String words) {
    CommandLineRun run = CommandLineRun.at(uri, ("jobs " + words).split(" ", -1));
    assertThat(run.out() + run.err()).doesNotContain(PAYLOAD, "\u001b");
    return run;
  }

  @Test
  void listsRetriesAndCancelsFailedRows() {
    failRows("-a", "b", "c", "d", "e\u001b[2J");
    assertThat(jobs("list --url " + uri).out())
        .isEqualTo("pay  queued; 0 due, 0 running, 5 failed; FAILED\n");
    assertThat(jobs("history pay").out()).contains("-a  ", "$'e\\x1b'$'[2J'  ", "declined");
    assertThat(jobs("history pay --json --limit=1").out())
        .hasLineCount(1)
        .contains("\"key\":\"-a\"");

    queue.enqueueOrReplace("pay", "b", Instant.now().plus(Duration.ofDays(1)));
    assertThat(jobs("cancel pay --key=b --failed").out()).contains("1 row is cancelled");
    assertThat(queue.find("pay", "b").map(QueuedRun::state)).contains(QueuedRun.State.WAITING);
    assertThat(jobs("cancel pay --key=b --json").out()).contains("\"rows\":1,\"changed\":true");
    assertThat(jobs("remove pay").err()).contains("still has rows");

    declines = false;
    assertThat(jobs("run pay --key=-a").out()).contains("1 row is now due");
    Await.until(() -> paid.equals(List.of("-a")));
    assertThat(jobs("run pay --failed").out()).contains("3 rows are now due");
    Await.until(() -> jobs("list").out().equals("pay  queued; 0 due, 0 running, 0 failed\n"));
    assertThat(paid).hasSize(4).doesNotContain("b");
    application.jobs.close();
    assertThat(jobs("remove pay").out()).contains("is removed");
    assertThat(store.list()).isEmpty();
  }

  @Test
  void rejectsWhatAQueuedJobCannotDo() {
    for (String words :
        List.of(
            "run pay",
            "run pay --key=",
            "run pay --key=a --failed",
            "cancel pay",
            "cancel pay --failed",
            "skip pay",
            "history pay --since=1",
            "resume pay --no-catch-up")) {
      CommandLineRun run = jobs(words);
      assertThat(run.exitCode()).as(words + ": " + run.err()).isEqualTo(2);
    }
    for (String words : List.of("run pay --key=a", "run typo --failed", "pause typo")) {
      CommandLineRun run = jobs(words);
      assertThat(run.exitCode()).as(words + ": " + run.err()).isEqualTo(1);
      assertThat(run.err()).doesNotContain("incumbent_job");
    }
  }

  @Test
  void aRowWithoutAHandlerIsOverdueUnlessItsNameIsPaused() throws Exception {
    enqueueLongAgo("k");
    assertThat(jobs("list").out()).containsPattern("orphan  queued; 1 due.*; OVERDUE\n");

    assertThat(jobs("pause orphan").out()).contains("is paused");
    assertThat(jobs("list").out()).contains("PAUSED").doesNotContain("OVERDUE", "BACKLOG");
    assertThat(jobs("pause --all").out()).endsWith(" pay\n").doesNotContain(" orphan pay");
    assertThat(jobs("resume orphan pay").exitCode()).isZero();
    assertThat(store.list()).noneMatch(it -> it.paused());
  }

  @Test
  void aNameThatIsAlsoAScheduledJobIsPausedAsBoth() {
    application.jobs.schedule(JobDefinition.onRequest("both"), _ -> {});
    queue.enqueue("both");

    assertThat(jobs("pause both").exitCode()).isZero();

    assertThat(store.get("both").paused()).isTrue();
    assertThat(application.jobs.store().get("both").paused()).isTrue();
  }

  @Test
  void theExporterHasEachProblemByName() throws Exception {
    failRows("secret-key");
    enqueueLongAgo("k");
    String address = "127.0.0.1:" + Ports.free();
    Thread exporter =
        Thread.ofPlatform()
            .start(() ->
                CommandLineRun.at(
                    uri, "exporter", "--interval=100ms", "--url", uri, "--http", address));
    CountDownLatch ends = new CountDownLatch(1);
    try {
      String url = "http://" + address + "/metrics";
      RunningUi.await(url, "kind=\"worker\",group=\"\"");
      assertThat(
              RunningUi.await(
                  url, "incumbent_queue_problem{name=\"orphan\",problem=\"overdue\"} 1"))
          .contains(
              "incumbent_queue_problem{name=\"pay\",problem=\"failed\"} 1",
              "incumbent_queue_failed{name=\"pay\"} 1",
              "incumbent_queue_due{name=\"orphan\"} 1",
              "incumbent_exporter_job_table_up 1",
              "incumbent_exporter_queue_table_up 1")
          .doesNotContain("secret-key", PAYLOAD, "incumbent_election_problem");

      enqueueLongAgo("next");
      application.jobs.handle(JobDefinition.onRequest("orphan"), _ -> ends.await());
      RunningUi.await(url, "incumbent_queue_problem{name=\"orphan\",problem=\"backlog\"} 1");
    } finally {
      ends.countDown();
      exporter.interrupt();
      exporter.join();
    }
  }

  @Test
  void theDashboardOffersACommandThatRetriesAnyKey() throws Exception {
    String key = "<b>it's \\ $(id)\n1";
    failRows(key);
    try (RunningUi ui = new RunningUi(uri, "100ms", "60s")) {
      assertThat(ui.awaitData("attention", "\"isQueue\":true"))
          .contains("incumbent jobs run pay --failed", "\"concerns\":1");
      assertThat(ui.awaitData("jobs", "\"queues\":[{\"job\":\"pay\"")).contains("\"failed\":1");
      String page = ui.awaitData("queue?name=pay", "\"rows\":[{");
      assertThat(page).contains("declined").doesNotContain(PAYLOAD);
      JsonObject row =
          JsonParser.parseString(page)
              .getAsJsonObject()
              .getAsJsonArray("rows")
              .get(0)
              .getAsJsonObject();
      String script = "incumbent() { printf '%s\\0' \"$@\"; }; " + row.get("retry").getAsString();
      Process shell = new ProcessBuilder("bash", "-c", script).start();
      declines = false;
      CommandLineRun.at(uri, shell.inputReader().readAllAsString().split("\0", 0));
      Await.until(() -> paid.equals(List.of(key)));

      application.jobs.close();
      ui.awaitData("elections", "\"kind\":\"worker\",\"leader\":null");
      assertThat(ui.awaitData("elections", "\"concerns\":0")).contains("\"shards\":0");
    }
  }
}

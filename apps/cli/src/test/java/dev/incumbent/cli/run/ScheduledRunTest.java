package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.ClassArchive;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.Main;
import dev.incumbent.cli.Surroundings;
import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code run} as cron starts it, and what {@code list} and {@code show} report afterwards. */
@Tag("cli")
@Timeout(240)
@ExtendWith(ClassArchive.class)
class ScheduledRunTest {
  private static final String UNTIL_TERM = "trap 'exit 0' TERM; while :; do sleep 0.1; done";

  @TempDir Path directory;
  private final List<RunProcess> started = new ArrayList<>();
  private String uri = "";

  @BeforeEach
  void name() {
    uri = "jdbc:sqlite:" + directory.resolve("elections.db");
  }

  @AfterEach
  void end() {
    started.forEach(RunProcess::close);
  }

  @Test
  void onlyACommandThatSucceedsByItselfNeedsNoLeader() throws Exception {
    exit(start("a", "-q", "true"), 0);
    assertThat(command("list", "--json")).doesNotContain("no-leader");

    exit(start("b", "-q", "exit 3"), 3);
    assertThat(command("list", "--json")).contains("no-leader");

    RunProcess service = start("c", "-q", "trap 'exit 0' TERM; touch ready; " + UNTIL_TERM);
    Await.until(() -> Files.exists(directory.resolve("ready")));
    service.signal("TERM");
    exit(service, 0);
    assertThat(command("list", "--json")).contains("no-leader");
  }

  @Test
  void recordsOutcomesStopsAtTheLimitOfAttemptsAndRunsWhenForced() throws Exception {
    LocalTime at = LocalTime.now(ZoneOffset.UTC).minusHours(1).withNano(0);
    String nightly = "-q --zone UTC --max-attempts 1 --at " + at;
    assertThat(exit(start("a", nightly, "exit 77"), 77)).contains("exited with 77");
    assertThat(exit(start("b", nightly, "true"), ExitCode.NO)).contains("1 of 1 attempts");
    assertThat(command("list")).contains("every 1d at " + at + " UTC", "FAILED", "exit code 77");

    exit(start("c", nightly + " --force", "true"), 0);
    assertThat(exit(start("d", nightly, "true"), 0)).isEmpty();

    assertThat(runs()).containsExactly("a", "c");
    assertThat(command("show", "job"))
        .contains("on c, succeeded", "on a, failed with exit code 77")
        .doesNotContain("[job");
    JsonObject json = json();
    assertThat(json.get("failed").getAsBoolean()).isFalse();
    assertThat(json.get("overdue").getAsBoolean()).isFalse();
    assertThat(json.getAsJsonObject("lastFailure").get("exitCode").getAsInt()).isEqualTo(77);
    assertThat(json.getAsJsonObject("lastSuccess").get("host").getAsString()).isEqualTo("c");
  }

  @Test
  void hostsInTwoZonesFollowTheStoredOneUntilAZoneIsNamed() throws Exception {
    // In the zone of b, a period starts between the two calls.
    String at = "--at " + LocalTime.now(ZoneId.of("Asia/Tokyo")).minusHours(1).withNano(0);
    long earlier = System.nanoTime() - Duration.ofHours(3).toNanos();
    assertThat(runHere(at + " --zone Asia/Kolkata", System.err, earlier)).isZero();

    exit(startIn("Asia/Tokyo", "b", at), 0);
    assertThat(directory.resolve("runs")).doesNotExist();

    exit(startIn("Asia/Tokyo", "c", at + " --force"), 0);
    assertThat(command("list")).contains("Asia/Kolkata");

    exit(startIn("America/Lima", "d", at + " --force --zone Asia/Tokyo"), 0);
    assertThat(command("list")).contains("Asia/Tokyo");
    assertThat(runs()).containsExactly("c", "d");
  }

  @Test
  void aForcedRunDoesNotCancelTheNextOneOfAnUnanchoredJob() throws Exception {
    exit(start("a", "--every 1h --force", "true"), 0);
    exit(start("b", "--every 1h", "true"), 0);

    assertThat(runs()).containsExactly("a", "b");
  }

  @Test
  void aSlowStartDoesNotCancelTheNextRun() throws Exception {
    long anHourAgo = System.nanoTime() - Duration.ofHours(1).toNanos();
    assertThat(runHere("--every 1h", System.err, anHourAgo)).isZero();

    exit(start("b", "--every 1h", "true"), 0);
    assertThat(runs()).containsExactly("b");
  }

  @Test
  void aWaiterThatIsGrantedWhileItLeavesKeepsItsExitCode() throws Exception {
    String options = "-q --every 1h --max-attempts 1";
    start("a", options, "until [ -e end ]; do sleep 0.1; done; exit 77");
    RunProcess.awaitIn(directory.resolve("runs"), "a");
    CompletableFuture<String> leaving = new CompletableFuture<>();
    CompletableFuture<Boolean> granted = new CompletableFuture<>();
    PrintStream slow =
        new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8) {
          @Override
          public void println(String line) {
            leaving.complete(line);
            granted.join();
          }
        };
    CompletableFuture<Integer> waiter =
        CompletableFuture.supplyAsync(() -> runHere(options, slow, System.nanoTime()));
    try {
      Await.until(() -> command("list").contains("1 waiting"));
      command("pause", "job");
      Files.createFile(directory.resolve("end"));
      assertThat(leaving.get(60, TimeUnit.SECONDS)).contains("1 of 1 attempts");
      command("resume", "job");
      Await.until(() -> json().getAsJsonArray("history").size() == 2);
    } finally {
      // The waiter learns of its release a moment after the store shows it.
      granted.completeOnTimeout(true, 1, TimeUnit.SECONDS).join();
    }

    assertThat(waiter.get(60, TimeUnit.SECONDS)).isEqualTo(ExitCode.NO);
  }

  @Test
  void aJobThatExitsWithZeroAfterASignalWasCutShort() throws Exception {
    RunProcess run =
        start("a", "--every 1h", "", UNTIL_TERM.replace("while", "echo a >> runs; while"));
    RunProcess.awaitIn(directory.resolve("runs"), "a");
    run.signal("TERM");
    assertThat(exit(run, 143)).contains("cut short by SIGTERM");

    assertThat(exit(start("b", "--every 1h --on-unknown skip", "true"), 0)).contains("cut short");
    exit(start("c", "--every 1h", "true"), 0);
    assertThat(runs()).containsExactly("a", "c");
  }

  @Test
  void aRunOverItsTimeLimitHasFailed() throws Exception {
    assertThat(exit(start("a", "--every 1h --max-runtime 1s", UNTIL_TERM), 124))
        .contains("exceeded --max-runtime 1s");

    assertThat(json().getAsJsonObject("lastFailure").get("result").getAsString())
        .isEqualTo("timed-out");
    assertThat(json().get("lastRun").isJsonNull()).isTrue();
  }

  @Test
  void theEndOfATenureIsNoLossAndCountsAsAnAttempt() throws Exception {
    RunProcess run = start("a", "--every 1h --max-tenure 1s --max-attempts 2", "sleep 600");

    assertThat(exit(run, ExitCode.NO))
        .contains("maximum tenure of 1s", "2 of 2")
        .doesNotContain("lost");
    assertThat(command("show", "job"))
        .contains("resigned: it reached its maximum tenure")
        .doesNotContain("lost");
  }

  @Test
  void withoutWaitingDoesNotTakeAnElectionHeldUnderItsOwnName() throws Exception {
    start("a", "--wait 0", "sleep 600");
    RunProcess.awaitIn(directory.resolve("runs"), "a");

    assertThat(exit(start("a", "--wait 0", "true"), ExitCode.NO)).contains("'a' leads");
  }

  @Test
  void aJobReportsThatItGaveUpOnAPausedElection() throws Exception {
    exit(start("a", "-q", "true"), 0);
    command("pause", "job");

    assertThat(exit(start("b", "-q --wait 0", "true"), ExitCode.NO))
        .contains("'job' was not run", "paused");
  }

  @Test
  void aQuietJobWithoutAPeriodReportsItsFailure() throws Exception {
    assertThat(exit(start("a", "-q --wait 0", "exit 5"), 5)).contains("exited with 5");
  }

  @Test
  void aServiceThatRunsAgainHasNotFailed() throws Exception {
    exit(start("a", "-q", "exit 5"), 5);
    assertThat(command("list")).contains("FAILED");

    start("b", "-q", "sleep 600");
    RunProcess.awaitIn(directory.resolve("runs"), "b");

    assertThat(command("list")).contains("exit code 5").doesNotContain("FAILED");
  }

  @Test
  void aHangingJobIsOverdueInTheLogInItsHealthAndInTheList() throws Exception {
    String http = "127.0.0.1:" + Ports.free(1).getFirst();
    RunProcess run = start("a", "-q --every 1h --overdue-after 1s --http " + http, "sleep 600");

    run.awaitSaid("job 'job' is overdue");
    Await.until(() -> get("http://" + http + "/health").contains("is overdue"));
    assertThat(command("list")).contains("OVERDUE").doesNotContain("[job");
  }

  @Test
  void exitsOnALossWhileTheCoordinatorStaysAway() throws Exception {
    List<Integer> ports = Ports.free(2);
    RunProcess run;
    try (Node node =
        Node.start(
            NodeConfig.of("127.0.0.1:" + ports.get(0), directory.resolve("node"))
                .raftPort(ports.get(1))
                .bootstrap(true)
                .build())) {
      assertThat(node.awaitReady(Duration.ofSeconds(60))).isTrue();
      uri = node.uri();
      run = start("a", "--on-loss exit --ttl 6s --grace 1s", "sleep 600");
      RunProcess.awaitIn(directory.resolve("runs"), "a");
    }

    exit(run, ExitCode.LEADERSHIP_LOST);
  }

  @ParameterizedTest
  @CsvSource({
    "--at 25:00, not a time of day",
    "--at 02:00 --zone Mars, not a known time zone",
    "--every 1d --zone UTC, requires --at",
    "--every 7h --at 02:00, does not divide a day",
    "--every 7d --at 02:00, --every 1d --overdue-after 7d",
    "--max-attempts 2, with --every",
    "--every 1h --max-attempts 0, 1 or more",
    "--overdue-after 1h, requires --every",
    "--max-runtime 0, allowed 1ms"
  })
  void rejectsOptionsThatMeanNothing(String options, String message) {
    CommandLineRun run = CommandLineRun.at(uri, ("run job " + options + " -- true").split(" ", -1));

    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains(message);
  }

  private RunProcess start(String host, String options, String script) throws IOException {
    return start(host, options, "echo " + host + " >> runs; ", script);
  }

  private RunProcess start(String host, String options, String first, String script)
      throws IOException {
    List<String> line = new ArrayList<>(List.of("run", "job", "--coordinator", uri, "--as", host));
    line.addAll(List.of(options.split(" ", -1)));
    line.addAll(List.of("--", "sh", "-c", "cd " + directory + "; " + first + script));
    Path said = directory.resolve(started.size() + ".said");
    RunProcess process = RunProcess.start(said, line.toArray(String[]::new));
    started.add(process);
    return process;
  }

  private RunProcess startIn(String zone, String host, String options) throws IOException {
    List<String> line = new ArrayList<>(RunProcess.commandLine());
    line.addAll(List.of("run", "job", "--coordinator", uri, "--as", host));
    line.addAll(List.of(options.split(" ", -1)));
    line.addAll(List.of("--", "sh", "-c", "cd " + directory + "; echo " + host + " >> runs"));
    Path said = directory.resolve(started.size() + ".said");
    ProcessBuilder builder =
        new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(said.toFile());
    builder.environment().put("TZ", zone);
    started.add(new RunProcess(builder.start(), said));
    return started.getLast();
  }

  /** Runs {@code true} from this JVM; returns the exit code. */
  private int runHere(String options, PrintStream err, long startNanos) {
    List<String> line = new ArrayList<>(List.of("run", "job", "--coordinator", uri));
    line.addAll(List.of((options + " -- true").split(" ", -1)));
    return Main.execute(
        new Surroundings(InputStream.nullInputStream(), System.out, err, Map.of(), startNanos),
        line.toArray(String[]::new));
  }

  /** Asserts the exit code; returns what Incumbent printed. */
  private static String exit(RunProcess run, int code) throws Exception {
    assertThat(run.exitCode()).as(run.text()).isEqualTo(code);
    return String.join("\n", run.text().lines().filter(it -> it.startsWith("incumbent:")).toList());
  }

  private List<String> runs() throws IOException {
    return Files.readAllLines(directory.resolve("runs"));
  }

  private String command(String... words) {
    return CommandLineRun.at(uri, words).out();
  }

  private JsonObject json() {
    return JsonParser.parseString(command("show", "job", "--json")).getAsJsonObject();
  }

  /** The body of a page; empty unless the status is 200. */
  static String get(String url) {
    try (var body = URI.create(url).toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException _) {
      return "";
    }
  }
}

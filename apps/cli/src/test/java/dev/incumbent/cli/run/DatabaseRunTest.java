package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.ClassArchive;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.ProcessSignals;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code run} in real processes that share one SQLite file, and the commands beside it. */
@Tag("cli")
@Timeout(240)
@Execution(ExecutionMode.CONCURRENT)
@ExtendWith(ClassArchive.class)
final class DatabaseRunTest {
  private static final long PATIENCE_SECONDS = 90;
  private static final int SQLITE_BUSY = 5;
  private static final int MOST_TURNS = 5;

  @TempDir Path directory;
  private final List<Process> started = new ArrayList<>();
  private String uri = "";

  @BeforeEach
  void name() {
    uri = "jdbc:sqlite:" + directory.resolve("elections.db");
  }

  @AfterEach
  void end() {
    started.forEach(ProcessSignals::killAndAwaitDescendants);
  }

  /** Two candidates, of which the first leads; its job writes a line every 50 ms. */
  private void startTwo() throws Exception {
    start("a");
    awaitLines("a");
    start("b");
    awaitBQueued();
  }

  private void awaitBQueued() throws InterruptedException {
    for (int i = 0; i < 600 && !command("show", "job").out().contains("  b  "); i++) {
      TimeUnit.MILLISECONDS.sleep(50);
    }
    assertThat(command("show", "job").out()).contains("  b  ");
  }

  private void start(String candidate) throws IOException {
    String job = "while :; do echo $INCUMBENT_TOKEN >>" + candidate + "; sleep 0.05; done";
    String run = "run job --ttl 6s --grace 500ms --as " + candidate + " --coordinator " + uri;
    List<String> line = new ArrayList<>(RunProcess.commandLine());
    line.addAll(List.of(run.split(" ")));
    line.addAll(List.of("--", "sh", "-c", job));
    started.add(
        new ProcessBuilder(line)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(directory.resolve(candidate + ".log").toFile()))
            .start());
  }

  private void awaitLines(String candidate) throws Exception {
    Path file = directory.resolve(candidate);
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (!Files.exists(file) || Files.size(file) == 0) {
      assertThat(System.nanoTime()).as(() -> logs()).isLessThan(end);
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }

  private String logs() {
    StringBuilder all = new StringBuilder("no job of it ran");
    for (String candidate : List.of("a", "b")) {
      try {
        all.append('\n').append(Files.readString(directory.resolve(candidate + ".log")));
      } catch (IOException e) {
        all.append('\n').append(e);
      }
    }
    return all.toString();
  }

  private CommandLineRun command(String... arguments) {
    return CommandLineRun.at(uri, arguments);
  }

  /** Who is stopped within a write keeps the file; that is SQLite's, and stands on its page. */
  private boolean isFileLocked() throws SQLException {
    try (Connection connection = DriverManager.getConnection(uri + "?busy_timeout=1000");
        Statement statement = connection.createStatement()) {
      statement.execute("BEGIN IMMEDIATE");
      statement.execute("ROLLBACK");
      return false;
    } catch (SQLException e) {
      if (e.getErrorCode() == SQLITE_BUSY) {
        return true;
      }
      throw e;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"KILL", "STOP"})
  void l1_anotherProcessTakesOverFromOneThat(String signal) throws Exception {
    startTwo();
    ProcessSignals.send(signal, started.getFirst().pid());
    while (signal.equals("STOP") && isFileLocked()) {
      ProcessSignals.send("CONT", started.getFirst().pid());
      ProcessSignals.send("STOP", started.getFirst().pid());
    }
    awaitLines("b");
    long linesOfA = Files.size(directory.resolve("a"));
    assertThat(Files.readAllLines(directory.resolve("b"))).first().isEqualTo("2");
    assertThat(command("list").out()).contains("led by b with token 2");
    assertThat(command("show", "job").out()).contains("expired");
    assertThat(Files.size(directory.resolve("a")))
        .as("what the first one wrote")
        .isEqualTo(linesOfA);
    if (signal.equals("STOP")) {
      ProcessSignals.send("CONT", started.getFirst().pid());
    }
    assertThat(Files.size(directory.resolve("a"))).as("after it went on").isEqualTo(linesOfA);
  }

  /** The test locks the database whenever the job has started, as a dump would. */
  @Test
  void givesUpAJobThatLosesItsLeaseInEveryRun() throws Exception {
    Path runs = directory.resolve("runs");
    String job = "echo began >>" + runs + "; sleep 600";
    String run = "run dump --once --ttl 3s --grace 200ms --coordinator " + uri + " -- sh -c";
    List<String> arguments = new ArrayList<>(List.of(run.split(" ")));
    arguments.add(job);
    try (RunProcess process =
        RunProcess.start(directory.resolve("a.log"), arguments.toArray(String[]::new))) {
      for (int count = 1; count <= 3; count++) {
        RunProcess.awaitIn(runs, "began\n".repeat(count));
        try (Connection connection = DriverManager.getConnection(uri + "?busy_timeout=30000");
            Statement statement = connection.createStatement()) {
          statement.execute("BEGIN IMMEDIATE");
          int stopped = count;
          // If the watchdog is starved, run stops the command itself, and reports that instead.
          Await.until(
              () -> "command " + stopped + " is stopped: " + process.text(),
              () -> process.text().split("; stopped because", -1).length > stopped);
        }
      }
      assertThat(process.exitCode()).isEqualTo(ExitCode.LEADERSHIP_LOST);
      assertThat(process.text()).contains("giving up").contains("--single-transaction");
      assertThat(Files.readAllLines(runs)).hasSize(3);
    }
  }

  @Test
  void l4_handsOverAndRevokes() throws Exception {
    startTwo();
    CommandLineRun handed = handOverToB();
    assertThat(handed.exitCode()).as(handed.err() + logs()).isZero();
    awaitLines("b");
    CommandLineRun waited = command("wait", "job", "--holder", "b");
    assertThat(waited.exitCode()).isZero();
    assertThat(waited.out().strip()).matches("b [0-9]+");
    assertThat(waited.err()).contains("last renewal");
    assertThat(command("status").out()).startsWith("jdbc:sqlite:").contains("available");
    String token = Files.readAllLines(directory.resolve("b")).getFirst();
    CommandLineRun revoked = command("revoke", "job", "--token", token, "--timeout", "60s");
    assertThat(revoked.exitCode()).as(revoked.err() + logs()).isZero();
    assertThat(command("show", "job").out()).contains("handed-over").contains("revoked");
  }

  private void crashTheOnlyCandidate() throws Exception {
    start("a");
    awaitLines("a");
    started.getFirst().destroyForcibly().waitFor();
  }

  @Test
  void l1_showsADeadHolderAsOverdueAndReplacesItDespiteAShortWait() throws Exception {
    crashTheOnlyCandidate();
    Await.until(() -> command("list").out().contains("lease overdue: held by a with token 1"));
    assertThat(command("show", "job").out()).contains(" s ago (dead or cut off)");
    assertThat(command("list", "--json").out())
        .contains("\"overdue\":true")
        .containsPattern("\"renewalAgeMillis\":[0-9]{4,}");
    assertThat(command("wait", "job", "--timeout", "2s").exitCode())
        .isEqualTo(ExitCode.UNREACHABLE);

    String run = "run job --wait 5s --coordinator " + uri + " -- true";
    try (RunProcess caller = RunProcess.start(directory.resolve("b.log"), run.split(" "))) {
      assertThat(caller.exitCode()).as(caller.text()).isZero();
      assertThat(caller.text()).contains("waiting past the limit", "with token 2");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"revoke job --token 1", "pause job --revoke", "delete-election job"})
  void l1_operatorNeedsNoCandidateToEndADeadHoldersLease(String words) throws Exception {
    crashTheOnlyCandidate();
    CommandLineRun run = CommandLineRun.of((words + " --coordinator " + uri).split(" "));
    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(command("list").out()).doesNotContain("token 1");
  }

  /** A successor has 300 ms here (L-4). One that a busy machine keeps longer is passed over. */
  private CommandLineRun handOverToB() throws InterruptedException {
    for (int asked = 1; ; asked++) {
      CommandLineRun handed = command("handover", "job", "--to", "b", "--timeout", "60s");
      if (asked == MOST_TURNS || !handed.err().contains("'b' was not elected")) {
        return handed;
      }
      awaitBQueued();
    }
  }

  @Test
  void refusesWhatADatabaseDoesNotOffer() {
    String grant = "0".repeat(31) + "1";
    assertRefused(
        command("put", "k", "v", "--election", "job", "--token", "1", "--grant", grant),
        "fence your own database or store");
    assertRefused(command("get", "k"), "fence your own database or store");
    assertRefused(command("backup", directory.resolve("b").toString()), "back up the store");
    assertRefused(
        CommandLineRun.of("list", "--coordinator", "jdbc:sqlite:/no-such-folder/x"),
        "directory /no-such-folder does not exist");
    CommandLineRun unknown =
        CommandLineRun.of("list", "--coordinator", "jdbc:oracle:thin:anna/geheim@h");
    assertRefused(unknown, "this database is not supported");
    assertThat(unknown.err()).doesNotContain("geheim");
  }

  private static void assertRefused(CommandLineRun run, String why) {
    assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains(why);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "jdbc:postgresql://127.0.0.1:1/db?user=anna&password=geheim",
        "jdbc:h2:tcp://127.0.0.1:1/db;USER=anna;PASSWORD=geheim"
      })
  void reportsAnUnreachableDatabaseWithoutThePassword(String unreachable) {
    CommandLineRun run = CommandLineRun.of("list", "--coordinator", unreachable);
    assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(run.err()).contains("127.0.0.1:1").contains("refused").doesNotContain("geheim");
    CommandLineRun status = CommandLineRun.of("status", "--coordinator", unreachable);
    assertThat(status.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(status.out() + status.err()).doesNotContain("geheim");
  }

  @Test
  void printsTheSchema() {
    CommandLineRun run = CommandLineRun.of("schema", "jdbc:postgresql:");
    assertThat(run.exitCode()).isZero();
    assertThat(run.out()).contains("CREATE TABLE IF NOT EXISTS incumbent_election (");
    assertThat(CommandLineRun.of("schema").err()).contains("requires no schema");
  }
}

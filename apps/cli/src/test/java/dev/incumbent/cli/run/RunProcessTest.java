package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.ClassArchive;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.hosts.Ports;
import dev.incumbent.output.ShellWords;
import dev.incumbent.testing.DefaultSignals;
import dev.incumbent.testing.ProcessSignals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code run} as a process: what comes at a bad moment. */
@Tag("cli")
@Order(1) // It waits long: begun late, it would end alone.
@Timeout(240)
@ExtendWith(ClassArchive.class)
class RunProcessTest {
  /** A command that goes on until it is told to stop, and then exits with 7. */
  private static final String UNTIL_TERM =
      "trap 'exit 7' TERM; echo $INCUMBENT_TOKEN >> runs; while :; do sleep 0.1; done";

  /** Starts a child that reports when its parent has exited, and then waits for the file "go". */
  private static final String LEAVES_A_CHILD =
      """
      echo $INCUMBENT_TOKEN >> runs
      (trap 'echo > stopped; exit' TERM; echo > ready
       until grep -q '^State:.Z' /proc/$$/status; do sleep 0.05; done; echo > orphaned
       until [ -e go ]; do sleep 0.05; done; echo > done) &
      until [ -e ready ]; do sleep 0.05; done
      """;

  @TempDir Path directory;
  private final List<Integer> ports = Ports.free(2);
  private Node node;

  @BeforeEach
  void startNode() throws Exception {
    node = node();
  }

  @AfterEach
  void stopNode() {
    node.close();
  }

  /** The command sends it to {@code run} as the first thing it does. */
  @ParameterizedTest
  @ValueSource(strings = {"INT", "TERM", "HUP"})
  void passesOnASignalThatComesWhileTheCommandIsBeingStarted(String signal) throws Exception {
    String wrapper = "read -r stat < /proc/$PPID/stat; set -- ${stat##*) }; ";
    String script = "trap 'exit 40' " + signal + "; kill -" + signal + " $2; ";
    try (RunProcess run = job("a", wrapper + script + "while :; do sleep 0.1; done")) {
      assertThat(run.exitCode()).as(run.text()).isEqualTo(40);
    }
  }

  @Test
  void warnsOfADetachedProcessThatOutlivesTheStoppedCommand() throws Exception {
    String script = "setsid sh -c 'echo $$ > pid; while [ -e pid ]; do sleep 0.1; done' & wait";
    try (RunProcess run = job("a", script, "--quiet", "--max-runtime", "5s")) {
      assertThat(run.exitCode()).as(run.text()).isEqualTo(124);
      String pid = Files.readString(directory.resolve("pid")).strip();
      assertThat(run.text()).contains(pid, "left the command's process group");
    }
  }

  /** Nobody takes the leadership away: the supervisor stops the command, a grace before its end. */
  @Test
  void runsAgainWhenItWasStoppedWhileTheLeaseWasStillValid() throws Exception {
    String second = "test -e runs && { echo $INCUMBENT_TOKEN >> runs; exit 5; }; ";
    try (RunProcess run = job("a", second + UNTIL_TERM, "--grace", "2s", "--ttl", "10s")) {
      RunProcess.awaitIn(directory.resolve("runs"), "\n");
      node.close();
      run.awaitSaid("the command exited with 7; stopped because its lease could not be renewed");
      node = node();
      assertThat(run.exitCode()).as(run.text()).isEqualTo(5);
      assertThat(Files.readAllLines(directory.resolve("runs"))).hasSize(2);
      assertThat(show()).contains("  lost: stopped because its lease", "  resigned");
    }
  }

  @Test
  void laterRecordsARunThatCompletedWhileItWasPaused() throws Exception {
    String script = "echo $INCUMBENT_TOKEN >> runs; until [ -e go ]; do sleep 0.1; done";
    try (RunProcess run = job("a", script, "--every", "1h", "--ttl", "10s")) {
      awaitRun(1);
      run.signal("STOP");
      Files.createFile(directory.resolve("go"));
      // Until its lease is over.
      Thread.sleep(12_000);
      run.signal("CONT");

      assertThat(run.exitCode()).as(run.text()).isZero();
      assertThat(Files.readAllLines(directory.resolve("runs"))).hasSize(1);
      assertThat(show()).contains("completed with token");
    }
  }

  @Test
  void waitsForRemainingProcessesBeforeItReleases() throws Exception {
    try (RunProcess run = job("a", LEAVES_A_CHILD + "exit 3", "--linger", "10m")) {
      awaitEndOfCommand();
      assertThat(show()).doesNotContain("resigned");
      Files.createFile(directory.resolve("go"));
      assertThat(run.exitCode()).as(run.text()).isEqualTo(3);
      assertThat(directory.resolve("done")).exists();
      assertThat(run.text()).doesNotContain("left running");
      assertThat(show()).contains("resigned");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "linger, 3, --linger=100ms",
    "limit, 3, --max-runtime=5s",
    "TERM, 3, --on-loss=campaign",
    "HUP, 0, --every=1d",
    "tenure, 3, --max-tenure=5s",
    "revoke, 3, --on-loss=exit",
    "revoke, 3, --every=1d"
  })
  void keepsTheExitCodeAndWarnsIfItStopsRemainingProcesses(String cause, int code, String option)
      throws Exception {
    String linger = cause.equals("linger") ? "--grace=2s" : "--linger=10m";
    try (RunProcess run = job("a", LEAVES_A_CHILD + "exit " + code, "-q", option, linger)) {
      if (!cause.equals("linger")) {
        awaitEndOfCommand();
      }
      switch (cause) {
        case "TERM", "HUP" -> run.signal(cause);
        case "revoke" ->
            assertThat(CommandLineRun.at(node.uri(), "revoke", "orders", "--token", "1").exitCode())
                .isZero();
        default -> {}
      }
      assertThat(run.exitCode()).as(run.text()).isEqualTo(code);
      assertThat(run.text()).contains("stopped the processes that the command left running");
      assertThat(Files.readAllLines(directory.resolve("runs"))).hasSize(1);
      assertThat(directory.resolve("stopped")).exists();
      assertThat(CommandLineRun.at(node.uri(), "check", "orders", "--token", "1").exitCode())
          .isOne();
    }
  }

  private void awaitEndOfCommand() {
    RunProcess.awaitIn(directory.resolve("orphaned"), "\n");
  }

  @Test
  void cronWarnsAtTheStartAboutACommandThatDoesNotExist() throws Exception {
    try (RunProcess missing = run("a", "--cron", "0 0 1 1 *", "--", "no-such-program");
        RunProcess present = job("b", "true", "--cron", "0 0 1 1 *")) {
      missing.awaitSaid("'no-such-program' was not found");
      present.awaitSaid("the next instant is");
      assertThat(present.text()).doesNotContain("was not found");
    }
  }

  @Test
  void namesAnAlternativeOutsideLinux() throws Exception {
    List<String> line = new ArrayList<>(RunProcess.commandLine());
    line.add(1, "-Dos.name=Mac OS X");
    line.addAll(List.of("--coordinator", node.uri(), "run", "orders", "--", "true"));
    Path said = directory.resolve("said");
    ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
    try (RunProcess run = new RunProcess(builder.redirectOutput(said.toFile()).start(), said)) {
      assertThat(run.exitCode()).as(run.text()).isEqualTo(ExitCode.FAILED);
      assertThat(run.text())
          .hasLineCount(1)
          .contains("requires Linux, and this is Mac OS X", "WSL");
    }
  }

  @Test
  void continuesWhileTheCoordinatorRestarts() throws Exception {
    try (RunProcess run = job("a", UNTIL_TERM, "--ttl", "60s")) {
      RunProcess.awaitIn(directory.resolve("runs"), "\n");
      node.close();
      run.awaitSaid("no coordinator is available");
      node = node();
      run.signal("TERM");
      assertThat(run.exitCode()).as(run.text()).isEqualTo(7);
      assertThat(Files.readAllLines(directory.resolve("runs"))).hasSize(1);
      assertThat(show()).contains("  closed: 'run' received SIGTERM");
    }
  }

  @Test
  void reportsTheTtlRangeThatTheCoordinatorAccepts() throws Exception {
    try (RunProcess run = job("a", "echo ran > ran", "--ttl", "90s")) {
      assertThat(run.exitCode()).as(run.text()).isEqualTo(ExitCode.BAD_INPUT);
      assertThat(run.text()).contains("ttl in ms '90000' is rejected; expected 500 to 60000");
    }
  }

  /** It never goes on unsupervised: the command is gone before {@code run} is. */
  @Test
  void failsAndLeavesNothingBehindWhenItsWatchdogIsKilled() throws Exception {
    try (RunProcess run = job("a", "echo $$ > pid; " + UNTIL_TERM)) {
      awaitRun(1);
      run.watchdog().destroyForcibly();
      assertThat(run.exitCode()).as(run.text()).isEqualTo(ExitCode.FAILED);
      assertThat(run.text()).contains("the watchdog process failed").doesNotContain("\tat ");
      long command = Long.parseLong(Files.readString(directory.resolve("pid")).strip());
      // Who has ended, and was not yet asked for by its parent, has no program any more.
      assertThat(ProcessHandle.of(command).flatMap(it -> it.info().command())).isEmpty();
    }
  }

  /** Nobody was there to say that it is not its turn. */
  @Test
  void attributesItsTimeoutToAnUnreachableCoordinator() throws Exception {
    node.close();
    try (RunProcess run = job("a", "echo ran > ran", "--wait", "1s")) {
      assertThat(run.exitCode()).as(run.text()).isEqualTo(ExitCode.UNREACHABLE);
      assertThat(run.text()).contains("not elected within 1s").doesNotContain("\tat ");
      assertThat(directory.resolve("ran")).doesNotExist();
    }
  }

  @Test
  void reportsARefusedConnectionAndStopsWaitingAtItsTimeout() throws Exception {
    node.close();
    try (RunProcess run = job("a", "echo ran > ran", "--timeout", "8s")) {
      assertThat(run.exitCode()).as(run.text()).isEqualTo(ExitCode.UNREACHABLE);
      assertThat(run.text().lines().filter(line -> line.contains("no coordinator is available")))
          .singleElement()
          .asString()
          .contains("127.0.0.1:" + ports.getFirst(), "refused");
    }
  }

  private String show() {
    CommandLineRun show = CommandLineRun.at(node.uri(), "show", "orders");
    assertThat(show.exitCode()).as(show.err()).isZero();
    return show.out();
  }

  private Node node() throws Exception {
    Node started =
        Node.start(
            NodeConfig.of("127.0.0.1:" + ports.get(0), directory.resolve("node"))
                .raftPort(ports.get(1))
                .bootstrap(true)
                .build());
    assertThat(started.awaitReady(Duration.ofSeconds(60))).isTrue();
    return started;
  }

  private RunProcess job(String name, String script, String... options) throws IOException {
    String[] end = {"--", "sh", "-c", "cd " + directory + "; " + script};
    return run(name, Stream.of(options, end).flatMap(Stream::of).toArray(String[]::new));
  }

  private RunProcess run(String name, String... rest) throws IOException {
    String[] start = {"--coordinator", node.uri(), "run", "orders", "--as", name};
    return RunProcess.start(
        directory.resolve(name + ".said"),
        Stream.of(start, rest).flatMap(Stream::of).toArray(String[]::new));
  }

  private void awaitRun(long token) {
    RunProcess.awaitIn(directory.resolve("runs"), token + "\n");
  }

  @Test
  void waitingServiceIgnoresAHangupAndLaterLeads() throws Exception {
    try (RunProcess leader = job("a", UNTIL_TERM);
        RunProcess standby = standby("--as=b", "setsid", "sh", "-c")) {
      standby.signal("HUP");
      standby.awaitSaid("ignored SIGHUP");
      leader.signal("TERM");
      assertThat(standby.exitCode()).as(standby.text()).isZero();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "--wait=1h, setsid sh -c",
    "--every=1d, setsid sh -c",
    "--as=b, script /dev/null -qec"
  })
  void hangupEndsTheWaitOfAJobOrAtATerminal(String option, String shell) throws Exception {
    try (RunProcess leader = job("a", UNTIL_TERM);
        RunProcess standby = standby(option, shell.split(" "))) {
      ProcessSignals.send(
          "HUP", Long.parseLong(Files.readString(directory.resolve("pid")).strip()));
      assertThat(standby.exitCode()).as(standby.text() + leader.text()).isEqualTo(129);
    }
  }

  /** Starts a second candidate through a shell, and returns once it waits for the first. */
  private RunProcess standby(String option, String... shell) throws IOException {
    RunProcess.awaitIn(directory.resolve("runs"), "\n");
    String java =
        String.join(" ", RunProcess.commandLine().stream().map(ShellWords::quote).toList());
    String script =
        "echo $$ > pid; exec %s run orders --coordinator %s %s -- true"
            .formatted(java, node.uri(), option);
    List<String> line = Stream.concat(Stream.of(shell), Stream.of(script)).toList();
    Path log = directory.resolve("standby");
    ProcessBuilder builder =
        new ProcessBuilder(DefaultSignals.around(line)).directory(directory.toFile());
    RunProcess standby =
        new RunProcess(builder.redirectErrorStream(true).redirectOutput(log.toFile()).start(), log);
    standby.awaitSaid("waiting for");
    return standby;
  }
}

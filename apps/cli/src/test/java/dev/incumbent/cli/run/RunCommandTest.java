package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.ClassArchive;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.LocalCluster;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.DefaultSignals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code run} as its user meets it: a process of its own, with a command, at a real node. */
@Tag("cli")
@Timeout(240)
@Execution(ExecutionMode.CONCURRENT)
@ExtendWith(ClassArchive.class)
class RunCommandTest {
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  @TempDir static Path directory;
  private static ChildProcesses children;
  private static LocalCluster cluster;
  private static final AtomicInteger ELECTIONS = new AtomicInteger();

  private final List<String> said = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    children = new ChildProcesses(directory);
    List<Integer> ports = Ports.free(2);
    cluster =
        new LocalCluster(
            children, LocalCluster.VM_OPTIONS, ports.subList(0, 1), ports.subList(1, 2), directory);
    cluster.startAll();
  }

  @AfterAll
  static void stop() {
    children.close();
  }

  @ParameterizedTest
  @CsvSource({
    "exit 0, 0",
    "exit 7, 7",
    "kill -9 $$, 137",
    "kill -15 $$, 143",
  })
  void passesOnHowTheCommandEnded(String script, int code) throws Exception {
    assertThat(ended(run(election(), "--", "sh", "-c", script))).isEqualTo(code);
  }

  @Test
  void reportsThatACommandWasNotFound() throws Exception {
    ChildProcess run = run(election(), "--", "./no-such-command");

    assertThat(ended(run)).isEqualTo(127);
    assertThat(log(run)).contains("no-such-command");
  }

  @Test
  void reportsThatACommandCannotBeExecuted() throws Exception {
    Path file = Files.writeString(directory.resolve("not-executable"), "text");
    ChildProcess run = run(election(), "--", file.toString());

    assertThat(ended(run)).isEqualTo(126);
    assertThat(log(run)).contains(file.toString());
  }

  @Test
  void givesTheCommandWhatItNeedsToWriteUnderItsLeadership() throws Exception {
    String election = election();
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String put = java + " -cp \"$0\" dev.incumbent.cli.Main put place/" + election + " here";
    ChildProcess run =
        run(
            election,
            "--as",
            "anna",
            "--",
            "sh",
            "-c",
            put
                + " && echo $INCUMBENT_ELECTION $INCUMBENT_CANDIDATE $INCUMBENT_TOKEN"
                + " $INCUMBENT_GRANT",
            System.getProperty("java.class.path"));

    assertThat(ended(run)).as(log(run)).isZero();
    assertThat(said.getLast()).matches(election + " anna [1-9][0-9]* [0-9a-f]{32}");
    CommandLineRun get = at("get", "place/" + election);
    assertThat(get.out()).contains("here");
  }

  @Test
  void stopsWaitingAtItsTimeoutAndNamesTheLeader() throws Exception {
    String election = election();
    ChildProcess leader = run(election, "--as", "anna", "--", "sleep", "600");
    awaitLeader(election, "anna");

    // It has to connect within that time, too.
    ChildProcess waiting =
        run(election, "--as", "bert", "--wait", "10s", "--", "sh", "-c", "echo ran");

    assertThat(ended(waiting)).isEqualTo(ExitCode.NO);
    assertThat(said).doesNotContain("ran");
    assertThat(log(waiting)).contains("anna");
    end(leader);
  }

  @Test
  void exitsOnLosingItsLeadershipIfConfiguredTo() throws Exception {
    String election = election();
    ChildProcess run = run(election, "--as", "anna", "--on-loss", "exit", "--", "sleep", "600");
    revoke(election, awaitLeader(election, "anna"));

    assertThat(ended(run)).isEqualTo(124);
  }

  @Test
  void runsTheCommandAgainAfterALossUnderALargerToken() throws Exception {
    String election = election();
    ChildProcess run =
        run(election, "--as", "anna", "--", "sh", "-c", "echo $INCUMBENT_TOKEN; exec sleep 600");
    long first = awaitLeader(election, "anna");
    Await.until(() -> said.contains(Long.toString(first)));
    revoke(election, first);
    Await.until(() -> said.size() == 2);

    assertThat(Long.parseLong(said.get(1))).isGreaterThan(first);
    end(run);
  }

  /** That is not the command's own end. */
  @Test
  void rerunsACommandThatExitsByItselfOnTheStopSignal() throws Exception {
    String election = election();
    ChildProcess run =
        run(
            election,
            "--as",
            "anna",
            "--",
            "sh",
            "-c",
            "trap 'exit 0' TERM; echo $INCUMBENT_TOKEN; while :; do sleep 0.1; done");
    long first = awaitLeader(election, "anna");
    Await.until(() -> said.contains(Long.toString(first)));
    revoke(election, first);
    Await.until(() -> said.size() == 2);

    run.signal("TERM");
    assertThat(ended(run)).isZero();
  }

  /** As in {@code curl -d @payment.json}: what it means is the command's to say. */
  @Test
  void leavesFilesInArgumentsToTheCommand() throws Exception {
    Path file = Files.writeString(directory.resolve("payment.json"), "{\"amount\": 5} # now");
    ChildProcess run = run(election(), "--", "echo", "@" + file, "@@b", "@" + directory);

    assertThat(ended(run)).as(log(run)).isZero();
    assertThat(said).containsExactly("@" + file + " @@b @" + directory);
  }

  @Test
  void runsNothingIfAnotherReplicaCompletedTheCommand() throws Exception {
    String election = election();
    Path go = directory.resolve("go-" + election);
    String script = "until [ -e " + go + " ]; do sleep 0.1; done; echo ran";
    ChildProcess first = run(election, "--as", "anna", "--once", "--", "sh", "-c", script);
    awaitLeader(election, "anna");
    ChildProcess second = run(election, "--as", "bert", "--once", "--", "sh", "-c", script);
    Await.until(() -> at("show", election).out().contains("bert"));
    Files.createFile(go);

    assertThat(List.of(ended(first), ended(second))).containsExactly(0, 0);
    assertThat(said).containsExactly("ran");
  }

  @ParameterizedTest
  @ValueSource(strings = {"TERM", "INT", "HUP"})
  void passesSignalsOnToTheCommand(String signal) throws Exception {
    String election = election();
    String script =
        "trap 'echo got "
            + signal
            + "; exit 3' "
            + signal
            + "; echo ready; while :; do sleep 0.1; done";
    ChildProcess run = run(election, "--as", "anna", "--", "sh", "-c", script);
    Await.until(() -> said.contains("ready"));
    run.signal(signal);

    assertThat(ended(run)).isEqualTo(3);
    assertThat(said).containsExactly("ready", "got " + signal);
  }

  @ParameterizedTest
  @CsvSource({"TERM, 143", "INT, 130"})
  void endsByASignalWhileItWaits(String signal, int code) throws Exception {
    String election = election();
    ChildProcess leader = run(election, "--as", "anna", "--", "sleep", "600");
    awaitLeader(election, "anna");
    ChildProcess waiting = run(election, "--as", "bert", "--", "echo", "ran");
    Await.until(() -> at("show", election).out().contains("bert"));
    waiting.signal(signal);

    assertThat(ended(waiting)).isEqualTo(code);
    assertThat(at("show", election).out()).doesNotContain("bert");
    end(leader);
  }

  @Test
  void checkAcceptsOnlyTheTokenOfARunningLeader() throws Exception {
    String election = election();
    ChildProcess leader = run(election, "--as", "a", "--", "sleep", "600");
    long token = awaitLeader(election, "a");
    assertThat(at("check", election, "--token", "" + token).exitCode()).isZero();
    assertThat(at("check", election, "--token", "" + (token + 1)).exitCode()).isOne();
    end(leader);
    CommandLineRun ended = at("check", election, "--token", "" + token);
    assertThat(ended.exitCode()).isOne();
    assertThat(ended.out()).contains("is not current");

    String closed = "incumbent://127.0.0.1:" + Ports.free(1).getFirst();
    CommandLineRun unknown =
        CommandLineRun.at(closed, "check", election, "--token", "1", "--timeout", "1s");
    assertThat(unknown.exitCode()).isEqualTo(3);
    assertThat(unknown.out()).isEmpty();
  }

  private static synchronized String election() {
    // They are looked up by prefix, so no name may begin with another.
    return "job-" + (100 + ELECTIONS.incrementAndGet());
  }

  private ChildProcess run(String election, String... more) {
    List<String> call = new ArrayList<>(RunProcess.commandLine());
    call.addAll(List.of("run", election, "--coordinator", cluster.uri()));
    call.addAll(List.of(more));
    return children.start(DefaultSignals.around(call), election + "-" + call.hashCode(), said::add);
  }

  private static CommandLineRun at(String... arguments) {
    return CommandLineRun.at(cluster.uri(), arguments);
  }

  /** Returns its token. */
  private static long awaitLeader(String election, String name) throws InterruptedException {
    String holder = ".*\"candidate\":\"" + name + "\".*";
    Await.until(() ->
        at("list", "--json", "--prefix", election).out().lines().anyMatch(l -> l.matches(holder)));
    String line = at("list", "--json", "--prefix", election).out();
    return Long.parseLong(line.replaceAll("(?s).*\"token\":([0-9]+).*", "$1"));
  }

  private static void revoke(String election, long token) {
    CommandLineRun revoked = at("revoke", election, "--token", Long.toString(token));
    assertThat(revoked.exitCode()).as(revoked.err()).isZero();
  }

  private static int ended(ChildProcess child) throws InterruptedException {
    assertThat(child.awaitEnd(PATIENCE)).as("it ends: " + child.name()).isTrue();
    child.onSilence().join();
    return child.exitCode();
  }

  private static void end(ChildProcess child) throws InterruptedException {
    child.signal("TERM");
    assertThat(ended(child)).isEqualTo(143);
  }

  private static String log(ChildProcess child) throws IOException {
    return Files.readString(children.log(child.name()));
  }
}

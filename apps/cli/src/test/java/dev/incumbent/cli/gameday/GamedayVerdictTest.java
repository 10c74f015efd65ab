package dev.incumbent.cli.gameday;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.gameday.fault.ProcessEntry;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Game days with defects planted in real {@code run} candidates and their commands. */
@Tag("cli")
@Tag("long")
@Timeout(300)
class GamedayVerdictTest {
  private static final String WORK = "exec sleep 600";

  @TempDir Path directory;

  private final List<ProcessHandle> processes = new ArrayList<>();
  private String cluster = "";
  private String lease = "4s";

  @AfterEach
  void stop() throws Exception {
    Path restarted = directory.resolve("restarted");
    if (Files.exists(restarted)) {
      ProcessHandle.of(Long.parseLong(read("restarted").strip())).ifPresent(processes::add);
    }
    for (ProcessHandle process : processes) {
      List<ProcessHandle> descendants = process.descendants().toList();
      process.destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
      Await.until(() -> hasEnded(process) && descendants.stream().allMatch(it -> hasEnded(it)));
    }
  }

  private static boolean hasEnded(ProcessHandle process) {
    return ProcessEntry.find(process.pid()).filter(ProcessEntry::isAlive).isEmpty();
  }

  @Test
  void theCheckIsAPreconditionAndThenARule() throws Exception {
    candidates(WORK);

    assertThat(gameday(0, "handover --check 'touch ran'"))
        .contains("touch ran", "dry run")
        .doesNotContain("an agent");
    assertThat(directory.resolve("ran")).doesNotExist();
    assertThat(gameday(2, "handover --yes --patience 1s --check 'sleep 600'"))
        .contains("REFUSED check", "timed out", "nothing was done");

    Files.writeString(
        directory.resolve("check"),
        "mkdir once && exit; seq 100000; printf '<b>\\033[2J password=%s' hunter2; exit 7");
    String report = gameday(1, "handover --yes --html page --check 'PGPASSWORD=hunter2 sh check'");

    assertThat(report)
        .contains("exited with 7", "| <b>?[2J password=***", "verdict  violated: DATA")
        .doesNotContain("hunter2", "not checked")
        .hasSizeLessThan(10_000);
    assertThat(read("page"))
        .contains("&lt;b&gt;", "<b>S-1</b> Fencing tokens always increase")
        .doesNotContain("hunter2");
  }

  @Test
  void aCheckLeavesNoProcessAndCannotFillTheDisk() throws Exception {
    candidates(WORK);
    String orphan = "(sleep 600 & echo $! >>orphans); ";

    assertThat(gameday(2, "handover --yes --check '" + orphan + "yes'"))
        .contains("printed more than 64 MB");
    assertThat(gameday(2, "handover --yes --check '" + orphan + "exit 7'"))
        .contains("exited with 7");

    List<ProcessHandle> orphans =
        read("orphans")
            .lines()
            .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
            .toList();
    processes.addAll(orphans);
    Await.until(() -> orphans.stream().allMatch(it -> hasEnded(it)));
  }

  @Test
  void thePlanOmitsTheOptionsOfCommands() throws Exception {
    candidates(WORK);

    String commands = "--check 'mysql shop -phunter2' --restart 'env MYSQL_PWD=hunter2 app'";

    assertThat(gameday(0, "leader-crash " + commands))
        .contains("mysql shop ...", "env ...")
        .doesNotContain("hunter2");
  }

  @Test
  void masksOnlyThePasswordOfAUrlInTheCheck() throws Exception {
    candidates(WORK);
    String check = "PGPASSWORD=x echo stale write hunter2; false postgresql://app:hunter2@db/shop";

    assertThat(gameday(2, "handover --yes --check '" + check + "'")).contains("| stale write ***");
  }

  @Test
  void aCrashedNodeMustReturn() throws Exception {
    List<Integer> ports = Ports.free(6);
    List<String> nodes = ports.stream().limit(3).map(port -> "127.0.0.1:" + port).toList();
    String peers = String.join(",", nodes);
    for (int i = 0; i < 3; i++) {
      Files.writeString(
          directory.resolve(i + ".yaml"),
          """
          listen: %s
          raft-port: %d
          peers: %s
          data: data-%d
          bootstrap: yes
          election-timeout-min: 2s
          election-timeout-max: 4s
          """
              .formatted(nodes.get(i), ports.get(3 + i), peers, i));
      start("node-" + i, cli("server --config " + i + ".yaml"));
    }
    for (String log : List.of("node-0", "node-1", "node-2")) {
      Await.until(() -> read(log).lines().anyMatch(line -> line.startsWith("ready")));
    }
    cluster = "incumbent://" + peers;
    lease = "1m";
    candidates(WORK);
    Files.writeString(
        directory.resolve("service"), "echo $$ >restarted; " + cli("server --config 0.yaml"));
    String crash = "coordinator-crash --yes --node " + nodes.getFirst();

    assertThat(gameday(0, crash + " --check true --restart 'exec sh service'"))
        .contains("node " + nodes.getFirst() + " is back", "DATA held", "verdict  clean");
    assertThat(gameday(1, crash + " --patience 5s --restart 'echo no such unit; exit 5'"))
        .contains("did not return", "--restart exited with 5", "| no such unit");
  }

  @Test
  void aRestartedServiceRejoinsAndOutlivesTheGameDay() throws Exception {
    candidates(WORK);
    Files.writeString(directory.resolve("service"), "echo $$ >restarted; " + run("c", "", WORK));

    assertThat(gameday(0, "leader-crash --yes --allowance 3s --restart 'exec sh service'"))
        .contains("'a' is back", "verdict  clean; the application's data was not checked");
    assertThat(show()).contains("\"candidate\":\"c\"");
  }

  @Test
  void reportsARestartedServiceThatRejoinsAndThenExits() throws Exception {
    candidates(WORK);
    Files.writeString(
        directory.resolve("service"),
        "echo $$ >restarted; (%s) & until grep -q 'is back' report; do sleep 0.1; done; kill $!"
            .formatted(run("c", "", WORK)));

    assertThat(gameday(1, "leader-crash --yes --allowance 20s --restart 'exec sh service'"))
        .contains("the restarted process is gone again");
  }

  @Test
  void reportsAStandbyThatCannotStartAndARestartThatFails() throws Exception {
    String fence = "file://" + Files.createDirectory(directory.resolve("reports"));
    assertThat(start("fence", cli("fence create --election work --url " + fence)).waitFor())
        .isZero();
    candidates("--fence " + fence, WORK);

    assertThat(gameday(1, "leader-crash --yes --patience 8s --restart 'echo no such unit'"))
        .contains("no successor started its work", "'a' did not return", "| no such unit");
  }

  @ParameterizedTest
  @ValueSource(strings = {"kill -9 $(cat b.pid)", "exit 3"})
  void reportsASuccessorThatIsLostOrFails(String end) throws Exception {
    candidates("sleep 1; " + end);

    assertThat(gameday(1, "leader-crash --yes --allowance 10s")).contains("failed or was lost");
  }

  @Test
  void acceptsASuccessorThatFinishesItsWork() throws Exception {
    candidates("sleep 1");

    assertThat(gameday(0, "leader-crash --yes --allowance 10s")).contains("has not failed");
  }

  @Test
  void anAbortedCrashRunsTheRestartCommand() throws Exception {
    candidates(WORK);

    assertThat(gameday(1, "leader-crash --yes --slo-leaderless 1ms --restart 'touch ran'"))
        .contains("ABORTED", "started --restart")
        .doesNotContain("rolled back");
    Await.until(() -> Files.exists(directory.resolve("ran")));
  }

  @Test
  void resumesTheLeaderAfterSigkillToTheProcessGroup() throws Exception {
    candidates(WORK);
    long leader = processes.getFirst().pid();
    String pause = cli("gameday leader-pause --election work --pause 10m --yes");
    long group = start("report", pause.replaceFirst("exec", "exec setsid")).pid();
    Await.until(() -> read("report").contains("token 1 SIGSTOP"));

    assertThat(start("kill", "kill -9 -" + group).waitFor()).isZero();

    Await.until(() -> ProcessEntry.find(leader).orElseThrow().state() != 'T');
  }

  @Test
  void thePlanSaysThatItsTargetIsAnAgent() throws Exception {
    String address = "127.0.0.1:" + Ports.free();
    start(
        "agent",
        "export INCUMBENT_ALLOW_ALL_USERS=true; " + cli("agent --ttl 1m --http " + address));
    String curl = "curl -sf --noproxy '*' -H 'Content-Type: application/json' http://" + address;
    String join = curl + "/v1/candidacies -d '{\"election\": \"work\"}'";
    Await.until(() -> start("joined", join).waitFor() == 0);
    String id = JsonParser.parseString(read("joined")).getAsJsonObject().get("id").getAsString();
    start("poll", "while sleep 0.2; do " + curl + "/v1/candidacies/" + id + "; done");
    Await.until(() -> read("poll").contains("leading"));
    start("b", run("b", "", WORK));
    Await.until(() -> show().contains("\"candidate\":\"b\""));

    assertThat(gameday(0, "leader-pause")).contains("an agent, not the application");
  }

  @Test
  void rejectsAnEmptyCheck() {
    CommandLineRun run =
        CommandLineRun.at(uri(), "gameday", "handover", "--election=a", "--check= ");

    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains("--check is empty");
  }

  private void candidates(String standbyWork) throws Exception {
    candidates("", standbyWork);
  }

  private void candidates(String leaderOptions, String standbyWork) throws Exception {
    start("a", run("a", leaderOptions, "touch working; " + WORK));
    Await.until(() -> Files.exists(directory.resolve("working")));
    start("b", "echo $$ >b.pid; " + run("b", "", standbyWork));
    Await.until(() -> show().contains("\"candidate\":\"b\""));
  }

  private String run(String name, String options, String work) {
    return cli(
        "run work --as %s --ttl %s --grace 1s %s -- sh -c '%s'"
            .formatted(name, lease, options, work));
  }

  private String gameday(int exitCode, String arguments) throws Exception {
    int actual = start("report", cli("gameday " + arguments + " --election work")).waitFor();
    assertThat(actual).as(read("report")).isEqualTo(exitCode);
    return read("report");
  }

  private String cli(String arguments) {
    return "exec '%s/bin/java' -Xmx256m -XX:TieredStopAtLevel=1 dev.incumbent.cli.Main %s"
        .formatted(System.getProperty("java.home"), arguments);
  }

  private Process start(String log, String script) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", script)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(log).toFile());
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    builder.environment().put("INCUMBENT_COORDINATOR", uri());
    Process process = builder.start();
    processes.add(process.toHandle());
    return process;
  }

  private String show() {
    return CommandLineRun.at(uri(), "show", "work", "--json").out();
  }

  private String uri() {
    return cluster.isEmpty() ? "jdbc:sqlite:" + directory.resolve("elections.db") : cluster;
  }

  private String read(String file) throws Exception {
    return Files.readString(directory.resolve(file));
  }
}

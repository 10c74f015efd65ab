package dev.incumbent.cli.gameday;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.ClassArchive;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.DevOnHosts;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.SignalledJvm;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Game days on the hosts of {@code dev --hosts}: the partition, and the crash of a node there. */
@Tag("cli")
@Timeout(300)
@Tag("long")
@ExtendWith(ClassArchive.class)
class PartitionScenarioTest {
  private static final List<String> SMALL =
      List.of(
          "-Xmx256m",
          "--sun-misc-unsafe-memory-access=allow",
          "--enable-native-access=ALL-UNNAMED",
          "-XX:TieredStopAtLevel=1");
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  @TempDir Path directory;

  private ChildProcesses children;
  private DevOnHosts dev;

  @BeforeEach
  void start() throws Exception {
    children = new ChildProcesses(directory);
    dev = DevOnHosts.start(children, directory);
    for (String name : List.of("anna", "bert")) {
      call(name, new CopyOnWriteArrayList<>(), "run nightly --as", name, "--ttl 10s -- sleep 600");
      Await.until(() -> show().contains(name));
    }
    Await.until(() -> show().contains("\"promoted\":true"));
  }

  @AfterEach
  void stop() {
    children.close();
  }

  @Test
  void s10_aPartitionedNodeServesNothingAndTheLeadershipContinues() throws Exception {
    Path page = directory.resolve("page.html");
    List<String> lines = new CopyOnWriteArrayList<>();

    ChildProcess run = partition(lines, "--json --html", page.toString());

    assertThat(run.awaitEnd(PATIENCE)).isTrue();
    run.onSilence().join();
    JsonObject report = JsonParser.parseString(lines.getLast()).getAsJsonObject();
    assertThat(run.exitCode()).as(report.toString()).isZero();
    assertThat(report.get("rules").toString())
        .contains(
            "reported that it has no quorum",
            "the partitioned node returned",
            "is still the leader");
    assertThat(report.toString())
        .containsPattern("reconnected: node [0-9.:]+; [1-9][0-9]* packets were dropped");
    assertThat(report.toString()).containsPattern("is the Raft leader in term [0-9]+");
    assertThat(Files.readString(page)).contains("<svg", "partitioned: node", "is the Raft leader");
    assertThat(dev.filters()).doesNotContain("incumbent-");
  }

  @Test
  void l3_findsANodeInItsNamespaceAndCrashesIt() throws Exception {
    List<Long> before = dev.nodes();
    List<String> lines = new CopyOnWriteArrayList<>();

    ChildProcess run =
        call(
            "gameday",
            lines,
            "gameday coordinator-crash --election nightly --timeout 30s --yes --json");

    assertThat(run.awaitEnd(PATIENCE)).isTrue();
    run.onSilence().join();
    JsonObject report = JsonParser.parseString(lines.getLast()).getAsJsonObject();
    assertThat(run.exitCode()).as(report.toString()).isZero();
    assertThat(report.toString()).contains("is still the leader", "is back");
    assertThat(before.stream().filter(pid -> ProcessHandle.of(pid).isPresent()))
        .as("one of the nodes is another process now")
        .hasSize(2);
  }

  @Test
  void takesTheCutAwayEvenIfItIsKilled() throws Exception {
    ChildProcess run = partition(new CopyOnWriteArrayList<>(), "--pause 10m");
    Await.until(() -> dev.filters().contains("DROP"));

    run.signal("KILL");

    Await.until(() -> !dev.filters().contains("incumbent-"));
  }

  @Test
  void aSignalTakesTheCutAway() throws Exception {
    List<String> lines = new CopyOnWriteArrayList<>();
    ChildProcess run = partition(lines, "--pause 10m --json");
    Await.until(() -> dev.filters().contains("DROP"));

    run.signal("INT");

    assertThat(run.awaitEnd(PATIENCE)).isTrue();
    assertThat(run.exitCode()).isEqualTo(130);
    assertThat(dev.filters()).doesNotContain("incumbent-");
    run.onSilence().join();
    assertThat(lines.getLast()).contains("rolled back: partition healed", "\"incomplete\"");
  }

  @Test
  void anObjectiveThatBreaksTakesTheCutAway() throws Exception {
    List<String> lines = new CopyOnWriteArrayList<>();

    ChildProcess run = partition(lines, "--pause 10m --slo-unavailable 1ms");

    assertThat(run.awaitEnd(PATIENCE)).isTrue();
    assertThat(run.exitCode()).as(children.lastWords("gameday")).isEqualTo(1);
    assertThat(dev.filters()).doesNotContain("incumbent-");
    run.onSilence().join();
    assertThat(String.join("\n", lines)).contains("the unavailable SLO of 1 ms was violated");
  }

  private ChildProcess partition(List<String> lines, String... more) {
    List<String> words =
        new ArrayList<>(List.of("gameday partition --election nightly --timeout 30s --yes"));
    words.addAll(List.of(more));
    return call("gameday", lines, words.toArray(String[]::new));
  }

  private String show() {
    return CommandLineRun.at(dev.uri(), "show", "nightly", "--json").out();
  }

  /** Calls the command line with these words, the coordinator's address before them. */
  private ChildProcess call(String name, List<String> lines, String... words) {
    List<String> call =
        new ArrayList<>(List.of("dev.incumbent.cli.Main", "--coordinator", dev.uri()));
    call.addAll(List.of(String.join(" ", words).split(" ", -1)));
    return SignalledJvm.start(children, name, SMALL, call, lines::add);
  }
}

package dev.incumbent.cli.gameday;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.ClassArchive;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.LocalCluster;
import dev.incumbent.cli.dev.SignalledJvm;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Game days on a real cluster, with {@code run} candidates as real processes. */
@Tag("cli")
@Timeout(300)
@Tag("long")
@ExtendWith(ClassArchive.class)
class GamedayTest {
  private static final List<String> SMALL =
      List.of(
          "-Xmx256m",
          "--sun-misc-unsafe-memory-access=allow",
          "--enable-native-access=ALL-UNNAMED",
          "-XX:TieredStopAtLevel=1");
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  @TempDir Path directory;

  private final List<ChildProcess> candidates = new ArrayList<>();
  private ChildProcesses children;
  private LocalCluster cluster;

  @BeforeEach
  void start() throws Exception {
    children = new ChildProcesses(directory);
    List<Integer> ports = Ports.free(2);
    cluster =
        new LocalCluster(
            children, LocalCluster.VM_OPTIONS, ports.subList(0, 1), ports.subList(1, 2), directory);
    cluster.startAll();
    for (String name : List.of("anna", "bert")) {
      candidates.add(
          call(
              name, "run", "nightly", "--as", name, "--ttl", "4s", "--grace", "1s", "--", "sleep",
              "600"));
      Await.until(() -> show("nightly").contains(name));
    }
    Await.until(() -> show("nightly").contains("\"promoted\":true"));
  }

  @AfterEach
  void stop() {
    children.close();
  }

  @Test
  void aDryRunPrintsItsPlanAndChangesNothing() {
    long token = holder().get("token").getAsLong();

    CommandLineRun run = gameday("split-brain-attempt", "nightly");

    assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
    assertThat(run.out())
        .contains("SIGSTOP to process " + leader().pid(), "dry run: nothing was done");
    assertThat(leader().isStopped()).isFalse();
    assertThat(holder().get("token").getAsLong()).isEqualTo(token);
  }

  @Test
  void s3_provesThatAPausedLeadersWriteIsRefused() throws Exception {
    Path page = directory.resolve("page.html");
    List<String> lines = new CopyOnWriteArrayList<>();
    ChildProcess old = leader();

    ChildProcess run =
        act(
            lines,
            "split-brain-attempt",
            "--json",
            "--head-start",
            "100ms",
            "--html",
            page.toString());

    assertThat(run.awaitEnd(PATIENCE)).isTrue();
    run.onSilence().join();
    JsonObject report = JsonParser.parseString(lines.getLast()).getAsJsonObject();
    assertThat(ruling(report, "S-3")).as(report.toString()).isEqualTo("held");
    assertThat(report.getAsJsonArray("violations")).isEmpty();
    assertThat(report.toString())
        .contains("is stale: election 'nightly'", "the value is unchanged");
    assertThat(old.isStopped()).isFalse();
    assertWholePage(Files.readString(page), "split-brain-attempt", "stale write");
  }

  @Test
  void aSignalUndoesWhatWasDone() throws Exception {
    ChildProcess old = leader();
    List<String> lines = new CopyOnWriteArrayList<>();
    ChildProcess run = act(lines, "leader-pause", "--pause", "10m", "--json");
    Await.until(old::isStopped);

    run.signal("INT");

    assertThat(run.awaitEnd(PATIENCE)).isTrue();
    assertThat(run.exitCode()).isEqualTo(130);
    assertThat(old.isStopped()).isFalse();
    run.onSilence().join();
    assertThat(lines.getLast()).contains("\"aborted\":\"SIGINT\"", "\"incomplete\"");
  }

  @Test
  void continuesWhatItStoppedEvenIfItIsKilled() throws Exception {
    ChildProcess old = leader();
    ChildProcess run =
        call(
            "gameday",
            "gameday",
            "leader-pause",
            "--pause",
            "10m",
            "--election",
            "nightly",
            "--yes");
    Await.until(old::isStopped);

    run.signal("KILL");

    Await.until(() -> !old.isStopped());
  }

  @Test
  void abortsWhenAnObjectiveIsBroken() throws Exception {
    ChildProcess old = leader();
    List<String> lines = new CopyOnWriteArrayList<>();

    ChildProcess run = act(lines, "leader-pause", "--pause", "10m", "--slo-leaderless", "300ms");

    assertThat(run.awaitEnd(PATIENCE)).isTrue();
    assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
    assertThat(old.isStopped()).isFalse();
    run.onSilence().join();
    assertThat(String.join("\n", lines)).contains("the leaderless SLO of 300 ms was violated");
  }

  @Test
  void replacesACrashedLeaderAndHandsOver() throws Exception {
    CommandLineRun handover = played("handover");
    assertThat(handover.out()).contains("L-4  held", "S-5  held");

    CommandLineRun crash = played("leader-crash");
    assertThat(crash.out()).contains("its process has exited", "data was not checked");
  }

  private CommandLineRun played(String scenario) throws Exception {
    List<String> lines = new CopyOnWriteArrayList<>();
    ChildProcess run = act(lines, scenario);
    assertThat(run.awaitEnd(PATIENCE)).isTrue();
    run.onSilence().join();
    String out = String.join("\n", lines);
    assertThat(out).doesNotContain("violated");
    return new CommandLineRun(run.exitCode(), out, "");
  }

  @Test
  void refusesWhatItCannotDoSafely() {
    refused(gameday("partition", "nightly"), "partition requires root");
    refused(gameday("coordinator-crash", "nightly"), "pass --restart COMMAND", "at least 3 nodes");
    refused(gameday("leader-crash", "nothing"), "election 'nothing' does not exist");
    refused(gameday("earthquake", "nightly"), "scenario 'earthquake'", "leader-crash");
  }

  private static void refused(CommandLineRun run, String... words) {
    assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.out() + run.err()).contains(words);
  }

  private static void assertWholePage(String page, String... words) throws Exception {
    assertThat(page)
        .contains(words)
        .contains("<svg")
        .doesNotContain("http", "src=", "href", "@import");
    DocumentBuilderFactory factory = DocumentBuilderFactory.newInstance();
    byte[] bytes = page.getBytes(StandardCharsets.UTF_8);
    assertThat(factory.newDocumentBuilder().parse(new ByteArrayInputStream(bytes))).isNotNull();
  }

  private static String ruling(JsonObject report, String rule) {
    for (JsonElement one : report.getAsJsonArray("rules")) {
      if (one.getAsJsonObject().get("rule").getAsString().equals(rule)) {
        return one.getAsJsonObject().get("state").getAsString();
      }
    }
    return "";
  }

  private ChildProcess act(List<String> lines, String scenario, String... more) {
    List<String> call =
        new ArrayList<>(List.of("gameday", scenario, "--election", "nightly", "--yes"));
    call.addAll(List.of(more));
    return call("gameday", lines, call.toArray(String[]::new));
  }

  private CommandLineRun gameday(String scenario, String election) {
    return CommandLineRun.of(
        "gameday", scenario, "--election", election, "--coordinator", cluster.uri());
  }

  private String show(String election) {
    return CommandLineRun.at(cluster.uri(), "show", election, "--json").out();
  }

  private JsonObject holder() {
    return JsonParser.parseString(show("nightly")).getAsJsonObject().getAsJsonObject("holder");
  }

  private ChildProcess leader() {
    String name = holder().get("candidate").getAsString();
    return candidates.stream().filter(c -> c.name().equals(name)).findFirst().orElseThrow();
  }

  private ChildProcess call(String name, String... arguments) {
    return call(name, new CopyOnWriteArrayList<>(), arguments);
  }

  private ChildProcess call(String name, List<String> lines, String... arguments) {
    List<String> call = new ArrayList<>(List.of("dev.incumbent.cli.Main"));
    call.addAll(List.of(arguments));
    int at = call.contains("--") ? call.indexOf("--") : call.size();
    call.addAll(at, List.of("--coordinator", cluster.uri()));
    return SignalledJvm.start(children, name, SMALL, call, lines::add);
  }
}

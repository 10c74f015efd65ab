package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.ClassArchive;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.ServerProgram;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** {@code exporter} beside real {@code run} processes, checked by Prometheus's own tool. */
@Tag("cli")
@Timeout(240)
@ExtendWith(ClassArchive.class)
class ExporterTest {
  /** An annotation {@code description} with text, on the same line or as a folded block. */
  private static final Pattern DESCRIPTION =
      Pattern.compile("\n {10}description: (>-\n {12}\\S|'?\\w)");

  @TempDir Path directory;
  private final List<RunProcess> started = new ArrayList<>();
  private final List<Integer> ports = Ports.free(3);
  private final String http = "127.0.0.1:" + ports.getFirst();
  private String uri = "";

  @AfterEach
  void end() {
    started.forEach(RunProcess::close);
  }

  @Test
  void reportsJobsAndServicesAndNoneOfThemDuringAnOutage() throws Exception {
    try (Node node = node()) {
      uri = node.uri();
      start("exporter --interval 200ms --http " + http);
      assertThat(start("run a\"b --every 2s -- true").exitCode()).isZero();
      assertThat(start("run broken --every 1h -- false").exitCode()).isEqualTo(1);
      start("run orders --as anna -- sleep 600").awaitSaid("leads");
      start("run orders -- sleep 600");

      String metrics =
          awaitMetrics(
              "incumbent_exporter_coordinator_up 1",
              "incumbent_job_overdue{election=\"a\\\"b\"} 1",
              "incumbent_job_last_success_timestamp_seconds{election=\"a\\\"b\"} ",
              "incumbent_job_failed{election=\"broken\"} 1",
              "incumbent_job_overdue{election=\"broken\"} 0",
              "incumbent_election_scheduled{election=\"broken\"} 1",
              "incumbent_election_scheduled{election=\"orders\"} 0",
              "incumbent_election_has_leader{election=\"orders\"} 1",
              "incumbent_election_leader_token{election=\"orders\",candidate=\"anna\"} ",
              "incumbent_election_renewal_age_seconds{election=\"orders\"} ",
              "incumbent_election_standbys{election=\"orders\"} 1");
      promtool(metrics, "check", "metrics");
    }

    assertThat(awaitMetrics("incumbent_exporter_coordinator_up 0")).doesNotContain("election=");
    assertThat(ScheduledRunTest.get("http://" + http + "/ready")).isEmpty();
    Node back = node();
    try (back) {
      awaitMetrics("incumbent_job_failed{election=\"broken\"} 1");
    }
  }

  @Test
  void aDeadHolderInAStoreIsNoLeader() throws Exception {
    uri = "jdbc:sqlite:" + directory.resolve("elections.db");
    RunProcess holder = start("run orders --ttl 5s -- sleep 600");
    holder.awaitSaid("leads");
    start("exporter --interval 200ms --http " + http);
    awaitMetrics("incumbent_election_has_leader{election=\"orders\"} 1");

    holder.close();

    awaitMetrics("incumbent_election_has_leader{election=\"orders\"} 0");
  }

  @Test
  void namesAnUnreadableEntryAndReportsTheOthers() throws Exception {
    uri = "jdbc:sqlite:" + directory.resolve("elections.db");
    assertThat(start("run broken -- true").exitCode()).isZero();
    assertThat(start("run orders -- true").exitCode()).isZero();
    try (Connection connection = DriverManager.getConnection(uri);
        Statement statement = connection.createStatement()) {
      statement.execute("UPDATE incumbent_election SET body = x'01' WHERE election = 'broken'");
    }
    start("exporter --interval 200ms --http " + http);
    start("ui --http 127.0.0.1:" + ports.get(1));

    awaitMetrics(
        "incumbent_exporter_coordinator_up 1",
        "incumbent_election_unreadable{election=\"broken\",cause=\"record 'broken' is unreadable",
        "incumbent_election_has_leader{election=\"orders\"} 0");
    String attention = "http://127.0.0.1:" + ports.get(1) + "/data/attention";
    Await.until(
        "the dashboard names it",
        () -> ScheduledRunTest.get(attention).toString().contains("Unreadable entry"));
    CommandLineRun list = CommandLineRun.at(uri, "list");
    assertThat(list.out()).contains("orders");
    assertThat(list.err()).contains("'broken' is left out: record 'broken' is unreadable");
  }

  @Test
  void createsNoTablesAndWaitsForThoseOfTheApplication() throws Exception {
    Path file = Files.createFile(directory.resolve("elections.db"));
    uri = "jdbc:sqlite:" + file;
    start("exporter --interval 200ms --timeout 5s --http " + http)
        .awaitSaid("no candidate has used");
    assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).doesNotContain("incumbent_");

    start("run orders -- sleep 600");
    awaitMetrics("incumbent_election_has_leader{election=\"orders\"} 1");
  }

  @Test
  void theShippedRulesAreValidAndPassTheirUnitTests() throws Exception {
    for (String file : List.of("elections", "nodes", "candidates")) {
      promtool("", "check", "rules", "src/dist/prometheus/" + file + ".rules.yml");
    }
    promtool("", "test", "rules", "src/test/resources/prometheus/elections.rules.test.yml");
  }

  @Test
  void theManualShowsTheTestedRuleForAKilledStandby() throws Exception {
    String tested = Files.readString(Path.of("src/test/resources/prometheus/standby.rules.yml"));

    assertThat(Files.readString(Path.of("../../docs/operations/monitoring.md")))
        .containsIgnoringWhitespaces(tested.substring(tested.indexOf("- alert")));
  }

  @Test
  void eachAlertDescribesAFirstStep() throws Exception {
    for (String file : List.of("elections", "nodes", "candidates")) {
      String rules = Files.readString(Path.of("src/dist/prometheus/" + file + ".rules.yml"));
      assertThat(Pattern.compile("- alert: ").splitAsStream(rules).skip(1))
          .isNotEmpty()
          .allSatisfy(alert -> assertThat(alert).containsPattern(DESCRIPTION));
    }
  }

  private Node node() throws Exception {
    Node node =
        Node.start(
            NodeConfig.of("127.0.0.1:" + ports.get(1), directory.resolve("node"))
                .raftPort(ports.get(2))
                .bootstrap(true)
                .build());
    assertThat(node.awaitReady(Duration.ofSeconds(60))).isTrue();
    return node;
  }

  private RunProcess start(String words) throws IOException {
    List<String> line = new ArrayList<>(List.of("--coordinator", uri));
    line.addAll(List.of(words.split(" ", -1)));
    Path said = directory.resolve(started.size() + ".said");
    started.add(RunProcess.start(said, line.toArray(String[]::new)));
    return started.getLast();
  }

  private String awaitMetrics(String... lines) {
    String[] page = {""};
    Await.until(
        () -> List.of(lines) + " in " + page[0],
        () -> {
          page[0] = ScheduledRunTest.get("http://" + http + "/metrics");
          return List.of(lines).stream().allMatch(page[0]::contains);
        });
    return page[0];
  }

  private static void promtool(String input, String... arguments) throws Exception {
    List<String> line = new ArrayList<>(List.of(ServerProgram.PROMTOOL.path().toString()));
    line.addAll(List.of(arguments));
    Process process = new ProcessBuilder(line).redirectErrorStream(true).start();
    try (OutputStream stdin = process.getOutputStream()) {
      stdin.write(input.getBytes(StandardCharsets.UTF_8));
    }
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
  }
}

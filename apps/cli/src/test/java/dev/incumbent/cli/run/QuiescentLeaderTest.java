package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands and monitors beside a leader whose record is quiescent, and older than its TTL. */
@Tag("postgresql")
@Timeout(300)
final class QuiescentLeaderTest {
  private static final String SLOT = "incumbent-heartbeat/0";

  /** They span more than one TTL. */
  private static final int HEARTBEATS = 7;

  private final List<RunProcess> started = new ArrayList<>();
  private final String exporter = "127.0.0.1:" + Ports.free();
  private final String dashboard = "127.0.0.1:" + Ports.free();
  private final String agent = "127.0.0.1:" + Ports.free();
  @TempDir Path directory;
  private PostgresServer server;

  @BeforeEach
  void begin() throws Exception {
    server = PostgresServer.begin(List.of("fsync=off"));
  }

  @AfterEach
  void end() throws Exception {
    started.forEach(RunProcess::close);
    server.stop();
  }

  private RunProcess start(String options, String... rest) throws IOException {
    List<String> words = new ArrayList<>(List.of(options.split(" ")));
    words.addAll(List.of("--coordinator", server.url()));
    words.addAll(List.of(rest));
    Path log = directory.resolve(started.size() + ".log");
    started.add(RunProcess.start(log, words.toArray(String[]::new)));
    return started.getLast();
  }

  private RunProcess candidate(String name) throws IOException {
    return start("run orders --shared-renewals --ttl=8s --as=" + name, "--", "sleep", "600");
  }

  private CommandLineRun command(String line) {
    return CommandLineRun.at(server.url(), line.split(" "));
  }

  private String version(String name) throws SQLException {
    String query = "SELECT max(version) FROM incumbent_election WHERE election = '" + name + "'";
    try (Connection connection = DriverManager.getConnection(server.url());
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      return rows.next() ? String.valueOf(rows.getString(1)) : "";
    }
  }

  private void awaitQuiescence() throws SQLException {
    for (int beats = 0; beats < HEARTBEATS; ) {
      String record = version("orders");
      String heartbeat = version(SLOT);
      Await.until("a heartbeat", () -> !version(SLOT).equals(heartbeat));
      beats = version("orders").equals(record) ? beats + 1 : 0;
    }
  }

  private static String get(String address, String path) {
    try (InputStream in = URI.create("http://" + address + path).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return e.toString();
    }
  }

  private static String awaitPage(String address, String path, String pattern) {
    String[] page = {""};
    Await.until(
        () -> pattern + " in " + page[0],
        () -> {
          page[0] = get(address, path);
          return page[0].matches("(?s).*" + pattern + ".*");
        });
    return page[0];
  }

  @Test
  void everyMonitorSeesTheLeaderAliveAndThenDead() throws Exception {
    RunProcess leader = candidate("a");
    start("exporter --interval=500ms --http " + exporter);
    start("ui --interval=500ms --http " + dashboard);
    start("agent --http " + agent);
    leader.awaitSaid("leads");
    awaitQuiescence();

    assertThat(command("list").out()).contains("led by a").doesNotContain(SLOT, "dead or cut off");
    assertThat(command("show orders --json").out())
        .containsPattern("\"ttlMillis\": ?8000")
        .containsPattern("\"renewalAgeMillis\": ?[0-7]?[0-9]{1,3}\\b")
        .doesNotContain("600000");
    assertThat(command("check orders --token=1").exitCode()).isZero();
    assertThat(command("wait orders --timeout=30s").err()).doesNotContain("dead or cut off");
    assertThat(command("show " + SLOT).exitCode()).isNotZero();
    assertThat(command("delete-election " + SLOT).exitCode()).isNotZero();
    assertThat(command("doctor").exitCode()).isZero();
    assertThat(awaitPage(exporter, "/metrics", "election_has_leader\\{[^}]*orders[^}]*} 1"))
        .doesNotContain(SLOT, "no-leader");
    assertThat(awaitPage(dashboard, "/data/elections", "\"renewalAgeMillis\":[0-7]?[0-9]{1,3}[,}]"))
        .doesNotContain(SLOT);
    assertThat(awaitPage(agent, "/v1/elections/orders", "\"a\"")).doesNotContain("600000");

    leader.close();
    Await.until(() -> command("check orders --token=1").exitCode() == ExitCode.NO);
    assertThat(command("show orders").out()).contains("dead or cut off");
    awaitPage(exporter, "/metrics", "election_has_leader\\{[^}]*orders[^}]*} 0");
    CommandLineRun deleted = command("delete-election orders --timeout=60s");
    assertThat(deleted.exitCode()).as(deleted.err()).isZero();
  }

  @Test
  void aGameDayCrashesTheLeader() throws Exception {
    candidate("a").awaitSaid("leads");
    candidate("b");
    Await.until(() -> command("show orders").out().contains("  b  "));
    awaitQuiescence();

    CommandLineRun run = command("gameday leader-crash --election=orders --yes");

    assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
    assertThat(command("list").out()).contains("led by b with token 2");
  }
}

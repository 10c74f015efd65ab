package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.PostgresServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every command logs in to PostgreSQL with the same URL, and waits for a slow login. */
@Tag("postgresql")
@Timeout(180)
final class PostgresLoginTest {
  private static final String FENCE = "fence create --cluster c --election e --scope e --url ";
  private static PostgresServer server;

  @BeforeAll
  static void start() throws Exception {
    server = PostgresServer.begin();
    try (Connection connection = DriverManager.getConnection(server.url());
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE ROLE ops SUPERUSER LOGIN PASSWORD 'only-a-test'");
      try (var rows = statement.executeQuery("SHOW hba_file")) {
        rows.next();
        Path rules = Path.of(rows.getString(1));
        Files.writeString(
            rules, "host all ops 127.0.0.1/32 scram-sha-256\n" + Files.readString(rules));
      }
    }
    server.stop();
    server.start();
    CommandLineRun.setUpStore(server.url());
  }

  @AfterAll
  static void stop() throws Exception {
    server.destroy();
  }

  @Test
  void fenceReadsThePasswordFile(@TempDir Path directory) throws Exception {
    String url = url("ops") + "/postgres";
    Path file = Files.writeString(directory.resolve("pgpass"), "*:*:*:ops:only-a-test\n");
    assertThat(run(url, FENCE + url).err()).contains("password");
    try (CommandProcesses commands = new CommandProcesses(directory, url)) {
      assertSucceeds(
          commands.run(
              List.of("-Dorg.postgresql.pgpassfile=" + file),
              (FENCE + url + " --timeout 60s").split(" ")));
    }
  }

  @Test
  void userOptionOverridesTheLoginOfAUrlWithoutADatabase() {
    assertSucceeds(run(server.url(), FENCE + url("nobody") + " --user postgres"));
  }

  @ParameterizedTest
  @ValueSource(strings = {FENCE, "jobs history a --url "})
  void appliesChannelBinding(String command) {
    String url = url("ops:only-a-test") + "/postgres?channel_binding=require";

    assertThat(run(url, command + url).err()).containsIgnoringCase("channel binding");
  }

  @ParameterizedTest
  @ValueSource(strings = {"status", "list", "pause slow"})
  void waitsForASlowLogin(String command) {
    CommandLineRun run = run(server.url() + "&options=-c%20post_auth_delay=3", command);

    assertThat(run.exitCode())
        .as(run.out() + run.err())
        .isEqualTo(run(server.url(), command).exitCode());
  }

  @Test
  void statusPassesHostsThatAcceptAndStaySilent() throws IOException {
    InetAddress loopback = InetAddress.getByName("127.0.0.1");
    try (ServerSocket first = new ServerSocket(0, 50, loopback);
        ServerSocket second = new ServerSocket(0, 50, loopback)) {
      String silent =
          "//127.0.0.1:%s,127.0.0.1:%s,".formatted(first.getLocalPort(), second.getLocalPort());
      String url = server.url().replace("//", silent);
      assertSucceeds(run(url, "status"));
      assertThat(run(server.url(first.getLocalPort()), "status --timeout 1s").out())
          .contains("is not responding", "--timeout");
    }
  }

  @Test
  void statusDoesNotWaitForARejectedLoginOrConnection() {
    String closed = server.url(Ports.free(1).getFirst());
    for (String url : List.of(url("nobody"), closed)) {
      assertThat(run(url, "status --timeout 1h").exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    }
  }

  private static String url(String login) {
    return "postgres://" + login + "@127.0.0.1:" + server.port();
  }

  private static CommandLineRun run(String coordinator, String line) {
    return CommandLineRun.at(coordinator, line.split(" "));
  }

  private static void assertSucceeds(CommandLineRun run) {
    assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
  }
}

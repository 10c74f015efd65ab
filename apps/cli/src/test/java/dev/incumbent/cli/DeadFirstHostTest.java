package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.PostgresServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands reach the second host of a URL whose first host is powered off. */
@Tag("postgresql")
@Timeout(180)
final class DeadFirstHostTest {
  private static PostgresServer server;

  @BeforeAll
  static void start() throws Exception {
    server = PostgresServer.begin();
    CommandLineRun.setUpStore(server.url());
  }

  @AfterAll
  static void stop() throws Exception {
    server.stop();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "status",
        "list",
        "jobs list",
        "doctor",
        "fence create --cluster c --election e --scope e --url URL"
      })
  void reachesThePrimary(String command) throws Exception {
    CommandLineRun run = run(command, "postgres");
    CommandLineRun control =
        CommandLineRun.at(server.url(), command.replace("URL", server.url()).split(" "));
    assertThat(run.exitCode())
        .as(run.out() + run.err())
        .isEqualTo(control.exitCode())
        .isNotEqualTo(ExitCode.UNREACHABLE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"doctor", "fence show --scope e --url URL"})
  void reportsARejectedLoginRatherThanTheDeadHost(String command) throws Exception {
    CommandLineRun run = run(command, "nobody");
    assertThat(run.out() + run.err()).containsPattern("(FAIL +login|cannot read).*\"nobody\"");
  }

  /** A listener whose queue is full drops SYNs. The driver's own timeout is 10 s. */
  private static CommandLineRun run(String command, String user) throws IOException {
    try (ServerSocket dead = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
        Socket first = new Socket();
        Socket second = new Socket()) {
      first.connect(dead.getLocalSocketAddress());
      second.connect(dead.getLocalSocketAddress());
      String url =
          "jdbc:postgresql://127.0.0.1:%d,127.0.0.1:%d/postgres?user=%s"
              .formatted(dead.getLocalPort(), server.port(), user);
      return CommandLineRun.at(url, (command.replace("URL", url) + " --timeout 9s").split(" "));
    }
  }
}

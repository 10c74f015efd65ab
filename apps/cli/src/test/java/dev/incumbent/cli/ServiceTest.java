package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLConnection;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Servers and candidates as a service manager, a load balancer and Prometheus see them. */
@Tag("cli")
@Tag("long")
@Timeout(240)
@ExtendWith(ClassArchive.class)
final class ServiceTest {
  private static final int OK = 200;
  private static final int UNAVAILABLE = 503;

  @TempDir Path directory;
  private final HttpClient client = HttpClient.newHttpClient();
  private List<Integer> ports = List.of();
  private CommandProcesses commands;

  @BeforeEach
  void setUp() {
    ports = Ports.free(5);
    commands = new CommandProcesses(directory, "incumbent://" + address(0));
  }

  @AfterEach
  void stopAll() {
    commands.close();
  }

  private String address(int port) {
    return "127.0.0.1:" + ports.get(port);
  }

  private HttpResponse<String> get(int port, String path) throws Exception {
    URI uri = URI.create("http://" + address(port) + path);
    return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
  }

  private void await(int port, String path, int status) throws Exception {
    int seen = 0;
    while (seen != status) {
      try {
        seen = get(port, path).statusCode();
      } catch (IOException _) {
        Thread.sleep(20); // It does not listen yet.
      }
    }
  }

  /** The file has all but what is given beside it. */
  private CommandProcesses.Running startServer() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("server.yaml"),
            "listen: 127.0.0.1:1\nraft-port: %d\ndata: %s\nbootstrap: Yes\nhttp: %s\n"
                .formatted(ports.get(1), directory.resolve("data"), address(2)));
    return commands.start(
        List.of("-Duser.language=ar", "-Duser.country=EG"),
        "server",
        "--config=" + file,
        "--listen=" + address(0));
  }

  private static int end(CommandProcesses.Running running, String signal) throws Exception {
    running.child().signal(signal);
    assertThat(running.child().awaitEnd(CommandProcesses.PATIENCE)).isTrue();
    return running.child().exitCode();
  }

  @Test
  void aServerExitsWithZeroOnSigtermAndSurvivesSighup() throws Exception {
    CommandProcesses.Running server = startServer();
    assertThat(server.line()).startsWith("ready " + address(0));
    await(2, "/ready", OK);
    assertThat(get(2, "/health").statusCode()).isEqualTo(OK);
    assertThat(get(2, "/metrics").body())
        .contains("\nincumbent_node_ready 1\n", "\nincumbent_node_disk_free_bytes ")
        .contains("\nincumbent_node_commit_duration_seconds_bucket{le=\"0.0025\"} ")
        .containsPattern("\nincumbent_node_disk_sync_duration_seconds_count [1-9]");

    server.child().signal("HUP");
    while (!commands.said(server).contains("SIGHUP")) {
      Thread.sleep(20);
    }
    assertThat(get(2, "/health").statusCode()).isEqualTo(OK);
    assertThat(end(server, "TERM")).isZero();

    assertThat(commands.said(server).lines().filter(line -> !line.startsWith("SLF4J")))
        .isNotEmpty()
        .allMatch(line -> line.matches("20[0-9-]{8}T[0-9:.]{12}Z INFO dev\\.incumbent\\S+: .+"));
  }

  @Test
  void aCandidateShowsWhetherItLeads() throws Exception {
    CommandProcesses.Running server = startServer();
    assertThat(server.line()).startsWith("ready");
    CommandProcesses.Running first = candidate("anna", 3);
    await(3, "/leader", OK);
    CommandProcesses.Running second = candidate("bert", 4);
    await(4, "/ready", OK);

    assertThat(get(3, "/metrics").body())
        .contains("incumbent_leading{election=\"orders\",candidate=\"anna\"} 1\n");
    assertThat(get(4, "/leader").statusCode()).isEqualTo(UNAVAILABLE);
    assertThat(get(4, "/metrics").body())
        .contains("incumbent_leading{election=\"orders\",candidate=\"bert\"} 0\n");

    assertThat(leaderJson(3)).contains("\"leading\":true,\"token\":1,\"grant\":\"");
    Await.until(() -> leaderJson(4).contains("\"leader\":{\"candidate\":\"anna\",\"token\":1,"));
    assertThat(leaderJson(4)).contains("\"leading\":false,\"token\":null");

    end(first, "TERM");
    await(4, "/leader", OK);
    assertThat(get(4, "/metrics").body())
        .contains("incumbent_grants_total{election=\"orders\",candidate=\"bert\"} 1\n");

    end(server, "TERM");
    await(4, "/ready", UNAVAILABLE);
    await(4, "/leader", UNAVAILABLE);
    assertThat(get(4, "/health").statusCode()).isEqualTo(OK);
    end(second, "TERM");
  }

  private String leaderJson(int port) throws Exception {
    URLConnection connection =
        URI.create("http://" + address(port) + "/leader").toURL().openConnection();
    connection.setRequestProperty("Accept", "application/json");
    HttpURLConnection http = (HttpURLConnection) connection;
    try (InputStream body =
        http.getResponseCode() == OK ? http.getInputStream() : http.getErrorStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private CommandProcesses.Running candidate(String name, int port) {
    return commands.start(
        List.of(),
        "run",
        "orders",
        "--as=" + name,
        "--http=" + address(port),
        "--",
        "sleep",
        "600");
  }
}

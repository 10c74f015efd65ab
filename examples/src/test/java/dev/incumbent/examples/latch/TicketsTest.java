package dev.incumbent.examples.latch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.coordinators.zookeeper.ZooKeeperServer;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.ProcessSignals;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Three processes of the replacement for {@code LeaderLatch}, on ZooKeeper. */
@Tag("zookeeper")
@EnabledOnOs(OS.LINUX)
final class TicketsTest {
  private final HttpClient client = HttpClient.newHttpClient();
  private final List<Replica> replicas = new ArrayList<>();
  private ZooKeeperServer server;

  @TempDir private Path directory;

  @BeforeEach
  void startZooKeeper() throws Exception {
    server = ZooKeeperServer.begin();
  }

  @AfterEach
  void stop() throws IOException {
    replicas.forEach(it -> it.process().destroyForcibly().onExit().join());
    server.close();
  }

  @Test
  void forwardsToTheLeaderAndRejectsTheWriteOfAPausedOne() throws Exception {
    Replica first = start();
    first.await("is leader");
    Replica second = start();
    Replica third = start();
    awaitBookingsBy(first, first, second, third);
    assertThat(post(second, "Forwarded-To-Leader")).isEqualTo("no leader\n");

    Replica next;
    // The leader has accepted this request, and waits for its body, when it is paused.
    try (Socket slow = new Socket("127.0.0.1", first.address().getPort())) {
      String head = "POST /slow HTTP/1.0\r\nContent-Length: 5\r\n\r\n";
      slow.getOutputStream().write(head.getBytes(UTF_8));
      first.await("booking /slow");
      first.signal("STOP");
      slow.getOutputStream().write("stale".getBytes(UTF_8));

      Await.until("a successor", () -> (second.output() + third.output()).contains("is leader"));
      next = second.output().contains("is leader") ? second : third;
      awaitBookingsBy(next, second, third);
      first.signal("CONT");

      assertThat(new String(slow.getInputStream().readAllBytes(), UTF_8)).contains(" 503 ");
    }
    assertThat(first.output()).containsPattern("failed: .*(StaleToken|LeadershipLost)Exception");
    first.await("not leader");
    awaitBookingsBy(next, first);

    second.process().destroy();
    third.process().destroy();
    next.await("not leader");
    awaitBookingsBy(first, first);
    assertThat(customers()).isEqualTo("anna");
  }

  private void awaitBookingsBy(Replica leader, Replica... receivers) throws IOException {
    String reply = "booked by " + leader.address() + "\n";
    for (Replica receiver : receivers) {
      Await.until(reply, () -> post(receiver, "Direct").equals(reply));
    }
  }

  private String post(Replica replica, String header) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(replica.address())
            .header(header, "true")
            .POST(HttpRequest.BodyPublishers.ofString("anna"))
            .build();
    return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
  }

  private String customers() throws Exception {
    String url = "jdbc:sqlite:" + directory.resolve("tickets.db");
    String query = "SELECT group_concat(DISTINCT customer) FROM ticket";
    try (Connection connection = DriverManager.getConnection(url);
        ResultSet row = connection.createStatement().executeQuery(query)) {
      row.next();
      return row.getString(1);
    }
  }

  private Replica start() throws IOException {
    Path log = directory.resolve(replicas.size() + ".log");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Tickets.class.getName(),
                server.url(server.port()))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Replica replica = new Replica(process, log);
    replicas.add(replica);
    replica.await("listens on ");
    return replica;
  }

  private record Replica(Process process, Path log) {
    String output() throws IOException {
      return Files.readString(log);
    }

    URI address() throws IOException {
      return URI.create(output().replaceFirst("(?s).*listens on (\\S+:\\d+).*", "$1"));
    }

    void await(String text) {
      Await.until("'" + text + "' in " + log, () -> output().contains(text));
    }

    void signal(String signal) {
      ProcessSignals.send(signal, process.pid());
    }
  }
}

package dev.incumbent.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cluster.folder.Address;
import dev.incumbent.hosts.Ports;
import dev.incumbent.output.HttpPage;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class HttpPagesTest {
  private final HttpClient client = HttpClient.newHttpClient();
  private final Address address = Address.parse("127.0.0.1:" + Ports.free(1).getFirst());
  private final HttpPages pages = serve();

  private HttpPages serve() {
    return HttpPages.serve(
        address,
        new TreeMap<>(
            Map.of(
                "/yes", () -> HttpPage.verdict(true, "yes, größer"),
                "/no", () -> HttpPage.verdict(false, "no"),
                "/fault",
                    () -> {
                      throw new IllegalStateException("a fault, as this test wants it");
                    })));
  }

  @AfterEach
  void close() {
    pages.close();
  }

  private HttpResponse<String> ask(String method, String path)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + address + path))
            .method(method, BodyPublishers.noBody())
            .build();
    return client.send(request, BodyHandlers.ofString());
  }

  @Test
  void answersByStatus() throws Exception {
    assertThat(ask("GET", "/yes").body()).isEqualTo("yes, größer\n");
    assertThat(ask("GET", "/yes?x=1").statusCode()).isEqualTo(200);
    assertThat(ask("HEAD", "/yes").statusCode()).isEqualTo(200);
    assertThat(ask("OPTIONS", "/yes").statusCode()).isEqualTo(200);
    assertThat(ask("OPTIONS", "/no").statusCode()).isEqualTo(503);
    assertThat(ask("GET", "/no").statusCode()).isEqualTo(503);
    assertThat(ask("GET", "/fault").statusCode()).isEqualTo(500);
    assertThat(ask("POST", "/yes").statusCode()).isEqualTo(405);
    HttpResponse<String> unknown = ask("GET", "/yes/or/no");
    assertThat(unknown.statusCode()).isEqualTo(404);
    assertThat(unknown.body()).contains("/fault, /no, /yes");
  }

  @Test
  @Tag("cli")
  void logsAResponseThatIsCutOff() throws Exception {
    List<String> log = new CopyOnWriteArrayList<>();
    Logger logger = Logger.getLogger("dev.incumbent.http");
    logger.setFilter(line -> log.add(line.getLevel() + " " + line.getMessage()));
    Address at = Address.parse("127.0.0.1:" + Ports.free());
    CompletableFuture<HttpPage> slow = new CompletableFuture<>();
    HttpPages serving = HttpPages.listen(at, _ -> slow.join());
    try (serving) {
      // The client gives up, because the first server of a JVM decides the time limit of all.
      try (Socket socket = new Socket(at.host(), at.port())) {
        socket.setSoLinger(true, 0);
        socket
            .getOutputStream()
            .write("GET /slow HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        Await.until(() -> slow.getNumberOfDependents() > 0);
        long startNanos = System.nanoTime();
        Await.until(() -> System.nanoTime() - startNanos > 1_000_000_000);
      }
      slow.complete(HttpPage.verdict(true, "too late"));

      Await.until(() -> log.toString().contains("WARNING The response to /slow was cut off after"));
    } finally {
      logger.setFilter(null);
    }
  }

  /** More than there are threads and places. */
  @Test
  void servesOthersWhileManyClientsAreSilent() throws Exception {
    List<Socket> silent = new ArrayList<>();
    try {
      for (int i = 0; i < 100; i++) {
        Socket socket = new Socket(address.host(), address.port());
        silent.add(socket);
        socket.getOutputStream().write("GET /y".getBytes(StandardCharsets.US_ASCII));
      }
      assertThat(ask("GET", "/yes").statusCode()).isEqualTo(200);
      // The answer did not wait for the slow clients to time out: the newest is still served.
      Socket newest = silent.getLast();
      newest.getOutputStream().write("es HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      assertThat(newest.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
    } finally {
      for (Socket socket : silent) {
        socket.close();
      }
    }
  }

  @Test
  void servesAProbeBesideManyIdleConnections() throws Exception {
    List<Socket> idle = new ArrayList<>();
    try {
      for (int i = 0; i < 1_100; i++) {
        idle.add(new Socket(address.host(), address.port()));
      }
      assertThat(ask("GET", "/yes").statusCode()).isEqualTo(200);
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  @Test
  void namesAnAddressThatIsInUse() {
    assertThatThrownBy(this::serve)
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContainingAll("'" + address + "'", "in use", "expected");
  }
}

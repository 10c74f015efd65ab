package dev.incumbent.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.DefaultSignals;
import dev.incumbent.testing.ProcessSignals;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A process of an example. Its name is the {@code application_name} of its database sessions. */
record Replica(String name, Process process, int port, Path logFile) {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  static Replica start(String name, Path jar, String databaseUrl, Path logs) throws IOException {
    return start(name, jar, Map.of("DATABASE_URL", databaseUrl + "&ApplicationName=" + name), logs);
  }

  static Replica start(String name, Path jar, Map<String, String> environment, Path logs)
      throws IOException {
    return start(name, List.of("-jar", jar.toString()), environment, logs);
  }

  /**
   * @param program the arguments of {@code java}
   */
  static Replica start(
      String name, List<String> program, Map<String, String> environment, Path logs)
      throws IOException {
    int port = Ports.free();
    Path log = Files.createDirectories(logs).resolve(name + ".log");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command =
        new ArrayList<>(List.of(java, "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(program);
    ProcessBuilder builder =
        new ProcessBuilder(DefaultSignals.around(command))
            .directory(logs.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().putAll(environment);
    builder.environment().put("PORT", Integer.toString(port));
    builder.environment().put("SERVER_PORT", Integer.toString(port));
    return new Replica(name, builder.start(), port, log);
  }

  /** Asks to pay an order, and returns whether the response confirms that it is paid. */
  CompletableFuture<Boolean> pay(long order) {
    return post("/orders/" + order + "/payment");
  }

  /** Returns whether the request succeeds. */
  CompletableFuture<Boolean> post(String path) {
    URI uri = URI.create("http://127.0.0.1:" + port + path);
    HttpRequest request =
        HttpRequest.newBuilder(uri)
            .timeout(Duration.ofMinutes(2))
            .POST(BodyPublishers.noBody())
            .build();
    return HTTP.sendAsync(request, BodyHandlers.discarding())
        .handle((response, error) -> error == null && response.statusCode() / 100 == 2);
  }

  void payWithRetries(long order) {
    Await.until(
        "order %d is paid; see %s".formatted(order, logFile),
        () -> {
          assertThat(process.isAlive()).as("the replica runs; see %s", logFile).isTrue();
          return pay(order).get();
        });
  }

  void signal(String signal) {
    ProcessSignals.send(signal, process.pid());
  }

  int awaitExit() {
    Await.until("the replica exits; see " + logFile, () -> !process.isAlive());
    return process.exitValue();
  }

  String log() throws IOException {
    return Files.readString(logFile);
  }
}

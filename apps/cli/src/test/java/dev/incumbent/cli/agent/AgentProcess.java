package dev.incumbent.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.Main;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.SignalledJvm;
import dev.incumbent.cli.http.LocalUsers;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** An agent in its own process. Every reply is held against the OpenAPI file. */
public record AgentProcess(ChildProcess child, int port, Path log) {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** Starts one that admits every local user, as in a pod, and waits until it listens. */
  public static AgentProcess start(ChildProcesses children, int port, String... options) {
    return start(children, List.of(LocalUsers.VARIABLE + "=true"), port, options);
  }

  static AgentProcess start(
      ChildProcesses children, List<String> variables, int port, String... options) {
    String name = "agent-" + port + "-" + System.nanoTime();
    List<String> call = new ArrayList<>(List.of(Main.class.getName(), "agent"));
    call.addAll(List.of("--http=127.0.0.1:" + port, "--timeout=60s"));
    call.addAll(List.of(options));
    List<String> vm =
        List.of(
            "-Xmx128m",
            "--sun-misc-unsafe-memory-access=allow",
            "--enable-native-access=ALL-UNNAMED",
            "-XX:TieredStopAtLevel=1");
    AgentProcess agent =
        new AgentProcess(
            SignalledJvm.start(children, name, variables, vm, call), port, children.log(name));
    Await.until(() -> agent.output().contains("is listening") || !agent.child.isAlive());
    assertThat(agent.child.isAlive()).as(() -> children.lastWords(name)).isTrue();
    return agent;
  }

  public String url() {
    return "http://127.0.0.1:" + port;
  }

  public String output() throws IOException {
    return Files.readString(log);
  }

  /** In the body, a single quote stands for a double one. */
  CompletableFuture<HttpResponse<String>> send(
      String method, String path, String body, String... headers) {
    String json = body.replace('\'', '"');
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url() + path))
            .method(method, HttpRequest.BodyPublishers.ofString(json))
            .header("Content-Type", "application/json");
    for (int i = 0; i < headers.length; i += 2) {
      request.setHeader(headers[i], headers[i + 1]);
    }
    return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
        .thenApply(response -> OpenApiFile.check(json, response));
  }

  JsonObject get(String path) {
    return ok(send("GET", path, "").join());
  }

  JsonObject post(String path, String body) {
    return ok(send("POST", path, body).join());
  }

  /** Returns the path of the new candidacy. */
  String campaign(String body) {
    return "/v1/candidacies/" + post("/v1/candidacies", body).get("id").getAsString();
  }

  JsonObject await(String candidacy, String state) {
    JsonObject[] last = new JsonObject[1];
    Await.until(
        () -> state + ", but is " + last[0],
        () -> (last[0] = get(candidacy)).get("state").getAsString().equals(state));
    return last[0];
  }

  public String metrics() {
    return send("GET", "/metrics", "").join().body();
  }

  static JsonObject ok(HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JsonParser.parseString(response.body()).getAsJsonObject();
  }
}

package dev.incumbent.cli.run;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.ServerProgram;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** A Prometheus server with the shipped rules, whose delays and ranges are cut to seconds. */
final class Prometheus implements AutoCloseable {
  private static final Path RULES = Path.of("src/dist/prometheus");
  private static final String CONFIG =
      """
      global: {scrape_interval: 2s, evaluation_interval: 1s}
      rule_files: ['*.rules.yml']
      scrape_configs:
      """;

  /** The names of all shipped alerts. */
  final Set<String> alerts = new TreeSet<>();

  private final String address = "127.0.0.1:" + Ports.free();
  private final Process process;

  /**
   * @param targets the addresses to scrape, by job name
   */
  Prometheus(Path directory, Map<String, List<String>> targets) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(RULES)) {
      for (Path file : files) {
        String rules = Files.readString(file);
        Pattern.compile("alert: (\\w+)")
            .matcher(rules)
            .results()
            .forEach(it -> alerts.add(it.group(1)));
        Files.writeString(
            directory.resolve(file.getFileName()),
            rules
                .replaceAll("(for:|offset) \\d+[smh]", "$1 3s")
                .replace("[5m]", "[20s]")
                .replace("longest_seconds > 60", "longest_seconds > 3"));
      }
    }
    StringBuilder config = new StringBuilder(CONFIG);
    targets.forEach((job, addresses) ->
        config.append(
            "  - {job_name: %s, static_configs: [{targets: ['%s']}]}\n"
                .formatted(job, String.join("', '", addresses))));
    process =
        new ProcessBuilder(
                ServerProgram.PROMETHEUS.path().toString(),
                "--config.file=" + Files.writeString(directory.resolve("prometheus.yml"), config),
                "--storage.tsdb.path=" + directory.resolve("tsdb"),
                "--web.listen-address=" + address)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("prometheus.log").toFile())
            .start();
  }

  /** The labels of each series that the query returns; none while the server is starting. */
  List<String> query(String query) {
    String reply =
        ScheduledRunTest.get(
            "http://%s/api/v1/query?query=%s"
                .formatted(address, URLEncoder.encode(query, StandardCharsets.UTF_8)));
    if (reply.isEmpty()) {
      return List.of();
    }
    JsonObject data = JsonParser.parseString(reply).getAsJsonObject().getAsJsonObject("data");
    return data.getAsJsonArray("result").asList().stream()
        .map(it -> it.getAsJsonObject().get("metric").toString())
        .toList();
  }

  /** Waits until the query returns a series. */
  void await(String query) {
    Await.until(
        () -> query + "; the alerts are " + query("ALERTS"),
        () -> {
          TimeUnit.MILLISECONDS.sleep(250);
          return !query(query).isEmpty();
        });
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}

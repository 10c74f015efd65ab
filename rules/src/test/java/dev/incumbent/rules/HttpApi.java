package dev.incumbent.rules;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What probes and Prometheus read from a loopback port, one line per promise. */
final class HttpApi {
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final Pattern TYPE = Pattern.compile("# TYPE (\\w+) (\\w+)");
  private static final Pattern SAMPLE = Pattern.compile("(\\w+)(?:\\{(.*)})? \\S+");
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"((?:[^\"\\\\]|\\\\.)*)\"");

  private final int port;

  HttpApi(int port) {
    this.port = port;
  }

  /** The status and media type of each route. */
  List<String> routes(String... paths) throws IOException, InterruptedException {
    List<String> lines = new ArrayList<>();
    for (String path : paths) {
      for (String method : List.of("GET", "HEAD")) {
        HttpResponse<String> response = send(method, path);
        String type = response.headers().firstValue("Content-Type").orElse("").split(";", -1)[0];
        lines.add("%s %s returns %d %s".formatted(method, path, response.statusCode(), type));
      }
    }
    return lines;
  }

  /** The types, series and labels in {@code /metrics}, and the values of {@code reason}. */
  List<String> metrics() throws IOException, InterruptedException {
    List<String> lines = new ArrayList<>();
    for (String line : send("GET", "/metrics").body().lines().toList()) {
      Matcher type = TYPE.matcher(line);
      Matcher sample = SAMPLE.matcher(line);
      if (type.matches()) {
        lines.add(type.group(1) + " is a " + type.group(2));
      } else if (sample.matches()) {
        lines.add(sample.group(1));
        LABEL
            .matcher(line)
            .results()
            .forEach(label ->
                lines.add(
                    sample.group(1)
                        + " has the label "
                        + (label.group(1).equals("reason") ? label.group() : label.group(1))));
      }
    }
    return lines;
  }

  void awaitOk(String path) throws IOException, InterruptedException {
    while (true) {
      try {
        if (send("GET", path).statusCode() == 200) {
          return;
        }
      } catch (ConnectException _) {
        // It does not listen yet.
      }
      TimeUnit.MILLISECONDS.sleep(50);
    }
  }

  void awaitOtherThanOk(String path) throws IOException, InterruptedException {
    while (send("GET", path).statusCode() == 200) {
      TimeUnit.MILLISECONDS.sleep(50);
    }
  }

  private HttpResponse<String> send(String method, String path)
      throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + port + path);
    return CLIENT.send(
        HttpRequest.newBuilder(uri).method(method, BodyPublishers.noBody()).build(),
        BodyHandlers.ofString());
  }
}

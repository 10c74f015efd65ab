package dev.incumbent.lab.peers;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.SSLUtils;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.zookeeper.client.FourLetterWordMain;

/** Reads a server's own counters. */
final class RequestCounts {
  /** Kept, because the logging framework forgets the level of a logger that is unreachable. */
  private static final Logger ZOOKEEPER_LOG = Logger.getLogger("org.apache.zookeeper");

  static {
    ZOOKEEPER_LOG.setLevel(Level.WARNING);
  }

  private RequestCounts() {}

  static String metricsOfEtcd(int port) throws IOException, InterruptedException {
    URI metrics = URI.create("http://127.0.0.1:" + port + "/metrics");
    return get(HttpClient.newBuilder(), HttpRequest.newBuilder(metrics));
  }

  static String statusOfZooKeeper(int port) throws Exception {
    return FourLetterWordMain.send4LetterWord("127.0.0.1", port, "srvr");
  }

  /** Counts requests for Leases, except {@code PUT}, with which the server renews its own. */
  static long ofKubernetes(CoordinatorServer server) throws Exception {
    Path kubeconfig = Path.of(server.url().replaceFirst(".*kubeconfig=", ""));
    Config config = Config.fromKubeconfig(Files.readString(kubeconfig));
    HttpClient.Builder client =
        HttpClient.newBuilder()
            .sslContext(SSLUtils.sslContext(null, SSLUtils.trustManagers(config)));
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("https://" + server.address() + "/metrics"))
            .header("Authorization", "Bearer " + config.getAutoOAuthToken());
    return sum(
        get(client, request), "apiserver_request_total\\{.*resource=\"leases\".*verb=\"(?!PUT).*");
  }

  private static String get(HttpClient.Builder client, HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return client
        .proxy(HttpClient.Builder.NO_PROXY)
        .version(HttpClient.Version.HTTP_1_1)
        .build()
        .send(request.timeout(Duration.ofSeconds(30)).build(), HttpResponse.BodyHandlers.ofString())
        .body();
  }

  /** Adds up the last field of each matching line. */
  static long sum(String text, String pattern) {
    List<String> lines = text.lines().filter(it -> it.matches(pattern)).toList();
    if (lines.isEmpty()) {
      throw new IllegalStateException("the server reports no counter that matches " + pattern);
    }
    return Math.round(
        lines.stream()
            .mapToDouble(it -> Double.parseDouble(it.substring(it.lastIndexOf(' ') + 1)))
            .sum());
  }
}

package dev.incumbent.coordinators.kubernetes;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A plain HTTP proxy before the API server that delays requests or answers them; no watches. */
final class ApiFront implements AutoCloseable {
  /** What its 429 asks for. */
  static final Duration RETRY_AFTER = Duration.ofSeconds(3);

  private final KubernetesClient client;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;
  private final List<Long> watchNanos = new CopyOnWriteArrayList<>();
  private final AtomicInteger throttledListings = new AtomicInteger();
  private volatile Duration delay = Duration.ZERO;
  private volatile int ownStatus;
  private volatile boolean throttlesListings;

  ApiFront(RealCluster cluster) throws IOException {
    client = cluster.client();
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
  }

  String url(String namespace) {
    return Cluster.url(
        """
        apiVersion: v1
        kind: Config
        current-context: front
        clusters: [{name: front, cluster: {server: 'http://127.0.0.1:%d'}}]
        users: [{name: front, user: {token: any}}]
        contexts: [{name: front, context: {cluster: front, user: front}}]
        """
            .formatted(server.getAddress().getPort()),
        namespace);
  }

  void delay(Duration each) {
    delay = each;
  }

  /** Answers every request itself, with this status and a plain text; 0 forwards them again. */
  void answer(int status) {
    ownStatus = status;
  }

  /** Answers every listing with 429 and a {@code Retry-After} of a minute. */
  void throttleListings() {
    throttlesListings = true;
  }

  int throttledListings() {
    return throttledListings.get();
  }

  /** When each watch was requested. */
  List<Long> watchNanos() {
    return watchNanos;
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      boolean isWatch = exchange.getRequestURI().toString().contains("watch=true");
      if (isWatch) {
        watchNanos.add(System.nanoTime());
      }
      if (throttlesListings && exchange.getRequestURI().toString().contains("limit=")) {
        throttledListings.incrementAndGet();
        exchange.getResponseHeaders().add("Retry-After", "60");
        send(exchange, 429, "from the proxy");
        return;
      }
      int status = isWatch ? 429 : ownStatus;
      if (status == 429) {
        exchange.getResponseHeaders().add("Retry-After", "" + RETRY_AFTER.toSeconds());
      }
      if (status != 0) {
        send(exchange, status, "from the proxy");
        return;
      }
      long answerAtNanos = System.nanoTime() + delay.toNanos();
      HttpResponse<String> answer = forward(exchange, body);
      TimeUnit.NANOSECONDS.sleep(answerAtNanos - System.nanoTime());
      send(exchange, answer.code(), answer.body());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private HttpResponse<String> forward(HttpExchange exchange, String body) {
    HttpClient http = client.getHttpClient();
    HttpRequest.Builder request =
        http.newHttpRequestBuilder()
            .uri(client.getMasterUrl() + exchange.getRequestURI().toString().substring(1));
    if (!body.isEmpty()) {
      String type = exchange.getRequestHeaders().getFirst("Content-Type");
      request.method(exchange.getRequestMethod(), type, body);
    }
    return http.sendAsync(request.build(), String.class).join();
  }

  private static void send(HttpExchange exchange, int status, String body) throws IOException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
    client.close();
  }
}

package dev.incumbent.coordinators.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.StoreThrottledException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.testing.Leading;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A proxy in front of Consul that repeats writes, or answers in Consul's place. */
@Timeout(120)
@Tag("consul")
final class ConsulProxyTest {
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final int FORWARD = 0;
  private static ConsulServer server;

  private final List<Long> answeredNanos = new CopyOnWriteArrayList<>();
  private final AtomicInteger throttledListings = new AtomicInteger();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private HttpServer proxy;
  private ConsulLeaseStore store;
  private volatile int ownStatus = FORWARD;
  private volatile boolean repeatsWrites;
  private volatile boolean throttlesListings;

  @BeforeAll
  static void start() throws Exception {
    server = ConsulServer.begin();
  }

  @AfterAll
  static void stop() throws Exception {
    if (server != null) {
      server.stop();
    }
  }

  @BeforeEach
  void open() throws Exception {
    proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    proxy.createContext("/", this::handle);
    proxy.setExecutor(threads);
    proxy.start();
    store = Stores.open(proxy.getAddress().getPort(), "p" + UUID.randomUUID(), Stores.PATIENT);
  }

  @AfterEach
  void close() {
    proxy.stop(0);
    threads.shutdownNow();
    store.close();
  }

  @Test
  void aWriteThatWasSentTwiceIsNotTakenForRefused() {
    repeatsWrites = true;
    assertThat(store.compareAndSet(Stores.ORDERS, 0, Stores.record(1, "first"))).isTrue();
    assertThat(store.compareAndSet(Stores.ORDERS, 1, Stores.record(2, "second"))).isTrue();
    assertThat(store.compareAndSet(Stores.ORDERS, 1, Stores.record(3, "never"))).isFalse();
    assertThat(store.read(Stores.ORDERS)).contains(Stores.record(2, "second"));
  }

  @ParameterizedTest
  @ValueSource(ints = {404, 200})
  void aProxysOwnResponseIsNotTakenAsAKeysState(int status) {
    ownStatus = status;
    assertThatThrownBy(store::clusterId).isInstanceOf(UnavailableException.class);
    ownStatus = FORWARD;
    assertThat(store.compareAndSet(Stores.ORDERS, 0, Stores.record(1, "first"))).isTrue();

    ownStatus = status;
    assertThatThrownBy(() -> store.read(Stores.ORDERS))
        .isInstanceOf(UnavailableException.class)
        .isNotInstanceOf(StoreDeniedException.class)
        .hasMessageStartingWith("the response (status " + status + ") is not from Consul");
    assertThatThrownBy(() -> store.list("", "", 10)).isInstanceOf(UnavailableException.class);
    ownStatus = FORWARD;
    assertThat(store.read(Stores.ORDERS)).contains(Stores.record(1, "first"));
  }

  @Test
  void retryAfterIsReportedForReadsAndWrites() {
    assertThat(store.compareAndSet(Stores.ORDERS, 0, Stores.record(1, "first"))).isTrue();
    assertThat(store.read(Stores.ORDERS)).isPresent();
    ownStatus = 429;
    assertThatThrownBy(() -> store.compareAndSet(Stores.ORDERS, 1, Stores.record(2, "never")))
        .isInstanceOf(StoreThrottledException.class);
    assertThatThrownBy(() -> store.read(Stores.ORDERS))
        .isInstanceOfSatisfying(
            StoreThrottledException.class, it -> assertThat(it.retryAfter()).hasSeconds(2));
  }

  @Test
  void theBlockingQueryWaitsForRetryAfter() throws Exception {
    ownStatus = 429;
    store.onChange(_ -> {});
    Leading.awaitThat("it asks again", () -> answeredNanos.size() >= 2);
    assertThat(Duration.ofNanos(answeredNanos.get(1) - answeredNanos.get(0)))
        .isGreaterThanOrEqualTo(Duration.ofSeconds(2));
  }

  @Test
  void aThrottledListingEndsNoLeadership() throws Exception {
    try (Coordinator ours = Leading.connect("consul://127.0.0.1:" + proxy.getAddress().getPort())) {
      Leadership leadership = Leading.next(Leading.leaderships(ours, "ours"));
      throttlesListings = true;
      var _ = ours.elections().list("", "", 1, Freshness.LINEARIZABLE);
      Leading.awaitThat("the listing is throttled", () -> throttledListings.get() > 0);
      Duration longerThanTheLease = Duration.ofSeconds(Leading.TTL_SECONDS + 2);
      assertThat(leadership.stopSignal().await(longerThanTheLease)).as("stopped").isFalse();
      assertThat(throttledListings.get()).isEqualTo(1);
    }
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      byte[] body = exchange.getRequestBody().readAllBytes();
      if (throttlesListings && exchange.getRequestURI().toString().endsWith("consistent&keys")) {
        throttledListings.incrementAndGet();
        exchange.getResponseHeaders().add("Retry-After", "60");
        exchange.sendResponseHeaders(429, -1);
        return;
      }
      if (ownStatus == FORWARD) {
        forward(exchange, body);
        return;
      }
      answeredNanos.add(System.nanoTime());
      if (ownStatus == 429) {
        exchange.getResponseHeaders().add("Retry-After", "2");
      }
      exchange.sendResponseHeaders(ownStatus, -1);
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
  }

  private void forward(HttpExchange exchange, byte[] body)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + server.port() + exchange.getRequestURI()))
            .method(exchange.getRequestMethod(), BodyPublishers.ofByteArray(body))
            .build();
    HttpResponse<byte[]> answer = HTTP.send(request, BodyHandlers.ofByteArray());
    if (repeatsWrites && request.method().equals("PUT")) {
      answer = HTTP.send(request, BodyHandlers.ofByteArray());
    }
    answer
        .headers()
        .firstValue("X-Consul-Index")
        .ifPresent(it -> exchange.getResponseHeaders().add("X-Consul-Index", it));
    int length = answer.body().length;
    exchange.sendResponseHeaders(answer.statusCode(), length == 0 ? -1 : length);
    exchange.getResponseBody().write(answer.body());
  }
}

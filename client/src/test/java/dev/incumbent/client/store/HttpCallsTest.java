package dev.incumbent.client.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("client")
@Timeout(120)
final class HttpCallsTest {
  private static final Duration PATIENT = Duration.ofSeconds(30);
  private static final Duration BRIEF = Duration.ofMillis(500);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private HttpCalls calls = new HttpCalls(HttpClient.newBuilder(), "http-calls-test");

  /** Connections, by the client's port. */
  private final Set<Integer> seen = ConcurrentHashMap.newKeySet();

  private final Set<Integer> silent = ConcurrentHashMap.newKeySet();
  private final Semaphore held = new Semaphore(0);
  private final Semaphore released = new Semaphore(0);
  private HttpServer server;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
  }

  @AfterEach
  void stop() {
    calls.close();
    server.stop(0);
    threads.shutdownNow();
  }

  @Test
  void oneTimeoutDiscardsTheIdleConnectionsButNoRequestInFlight() throws Exception {
    CompletableFuture<HttpResponse<String>> inFlight = get("/hold", PATIENT);
    held.acquire();
    openIdleConnections(4);
    silent.addAll(seen);

    assertThatThrownBy(get("/quick", BRIEF)::get).hasCauseInstanceOf(HttpTimeoutException.class);
    assertThat(get("/quick", PATIENT).get().body()).isEqualTo("ok");

    assertThat(inFlight).isNotDone();
    released.release();
    assertThat(inFlight.get().body()).isEqualTo("ok");
  }

  @Test
  void keepsItsClientIfNoThreadCanBeStartedForANewOne() throws Exception {
    HttpClient.Builder real = HttpClient.newBuilder();
    List<HttpClient> built = new CopyOnWriteArrayList<>();
    AtomicBoolean isShort = new AtomicBoolean();
    InvocationHandler limited =
        (proxy, method, arguments) -> {
          if (!method.getName().equals("build")) {
            var _ = method.invoke(real, arguments);
            return proxy;
          }
          if (isShort.get()) {
            throw new OutOfMemoryError("unable to create native thread");
          }
          built.add(real.build());
          return built.getLast();
        };
    Class<?>[] types = {HttpClient.Builder.class};
    Object builder = Proxy.newProxyInstance(getClass().getClassLoader(), types, limited);
    calls.close();
    calls = new HttpCalls((HttpClient.Builder) builder, "http-calls-test");

    isShort.set(true);
    assertThatThrownBy(get("/stall", BRIEF)::get).hasCauseInstanceOf(HttpTimeoutException.class);
    assertThat(get("/quick", PATIENT).get().body()).isEqualTo("ok");

    isShort.set(false);
    assertThatThrownBy(get("/stall", BRIEF)::get).hasCauseInstanceOf(HttpTimeoutException.class);
    assertThat(get("/quick", PATIENT).get().body()).isEqualTo("ok");
    assertThat(built).hasSize(2);
    assertThat(built.getFirst().awaitTermination(PATIENT)).as("the replaced client ends").isTrue();

    calls.close();
    assertThat(built.getLast().awaitTermination(PATIENT)).as("the last client ends").isTrue();
  }

  @Test
  void theTimeoutCoversTheBody() {
    assertThatThrownBy(get("/stall", BRIEF)::get).hasCauseInstanceOf(HttpTimeoutException.class);
  }

  /** There are more of these requests than threads, so each must give its thread back. */
  @Test
  void aRequestThatTimedOutOrWasCancelledHoldsNoThread() throws Exception {
    for (int i = 0; i < 20; i++) {
      CompletableFuture<?> call = get("/hold", PATIENT);
      held.acquire();
      call.cancel(true);
    }
    for (int i = 0; i < 20; i++) {
      assertThatThrownBy(get("/stall", Duration.ofMillis(50))::get)
          .hasCauseInstanceOf(HttpTimeoutException.class);
    }
    assertThat(get("/quick", PATIENT).get().body()).isEqualTo("ok");
    Await.until(
        "the threads exit",
        () ->
            Thread.getAllStackTraces().keySet().stream()
                .noneMatch(it -> it.getName().equals("http-calls-test")));
  }

  private void openIdleConnections(int count) throws Exception {
    CountDownLatch together = new CountDownLatch(count);
    server.createContext(
        "/together",
        exchange -> {
          together.countDown();
          Await.until(() -> together.getCount() == 0);
          handle(exchange);
        });
    List<CompletableFuture<HttpResponse<String>>> all =
        Stream.generate(() -> get("/together", PATIENT)).limit(count).toList();
    for (CompletableFuture<HttpResponse<String>> one : all) {
      assertThat(one.get().body()).isEqualTo("ok");
    }
  }

  private CompletableFuture<HttpResponse<String>> get(String path, Duration within) {
    URI uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path);
    return calls.start(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString(), within);
  }

  /** A handler that returns without closing the exchange leaves its connection silent. */
  private void handle(HttpExchange exchange) throws IOException {
    int connection = exchange.getRemoteAddress().getPort();
    String path = exchange.getRequestURI().getPath();
    if (silent.contains(connection)) {
      return;
    }
    seen.add(connection);
    if (path.equals("/hold")) {
      held.release();
      try {
        released.acquire();
      } catch (InterruptedException e) {
        throw new IOException(e);
      }
    }
    exchange.sendResponseHeaders(200, 2);
    exchange.getResponseBody().write('o');
    exchange.getResponseBody().flush();
    if (!path.equals("/stall")) {
      exchange.getResponseBody().write('k');
      exchange.close();
    }
  }
}

package dev.incumbent.fence.http;

import static dev.incumbent.kit.fence.TestClaims.writer;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.UnavailableException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** "Not applied" and "unknown", against an HTTPS service that never answers. */
@Tag("http")
@Timeout(120)
final class HttpFenceOutcomeTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static SSLContext tls;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Set<String> applied = ConcurrentHashMap.newKeySet();
  private HttpsServer service;
  private ServerSocket proxy;

  @BeforeAll
  static void createCertificate(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("keys.p12");
    String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    String flags = "-genkeypair -keyalg EC -dname CN=a -ext san=ip:127.0.0.1 -storepass changeit";
    ProcessBuilder builder = new ProcessBuilder(keytool, "-keystore", file.toString());
    builder.command().addAll(List.of(flags.split(" ", -1)));
    assertThat(builder.start().waitFor()).isZero();
    KeyStore keys = KeyStore.getInstance(file.toFile(), "changeit".toCharArray());
    KeyManagerFactory own = KeyManagerFactory.getInstance("PKIX");
    own.init(keys, "changeit".toCharArray());
    TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
    trusted.init(keys);
    tls = SSLContext.getInstance("TLS");
    tls.init(own.getKeyManagers(), trusted.getTrustManagers(), null);
  }

  @BeforeEach
  void start() throws IOException {
    proxy = new ServerSocket(0, 50, LOOPBACK);
    service = HttpsServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    service.setHttpsConfigurator(new HttpsConfigurator(tls));
    service.setExecutor(threads);
    service.createContext("/", exchange -> applied.add(exchange.getRequestURI().getPath()));
    service.start();
  }

  @AfterEach
  void stop() throws IOException {
    proxy.close();
    service.stop(0);
    threads.shutdownNow();
  }

  private HttpClient.Builder proxied() {
    return HttpClient.newBuilder()
        .sslContext(tls)
        .proxy(ProxySelector.of(new InetSocketAddress(LOOPBACK, proxy.getLocalPort())));
  }

  private void send(HttpClient client, String method, String path, Duration timeout)
      throws InterruptedException {
    URI uri = URI.create("https://127.0.0.1:" + service.getAddress().getPort() + path);
    HttpRequest.Builder request = HttpRequest.newBuilder(uri).timeout(timeout);
    switch (method) {
      case "POST" -> request.POST(BodyPublishers.ofString("charge"));
      case "PUT" -> request.PUT(BodyPublishers.noBody());
      default -> request.DELETE();
    }
    HttpFence.of(client, uri).send(writer(1), request.build(), BodyHandlers.discarding());
  }

  private Void tunnel() throws IOException {
    Socket caller = proxy.accept();
    int lastFour = 0;
    while (lastFour != 0x0d0a0d0a && lastFour != -1) {
      lastFour = (lastFour << 8) | caller.getInputStream().read();
    }
    try (caller;
        Socket callee = new Socket(LOOPBACK, service.getAddress().getPort())) {
      caller.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(UTF_8));
      var _ = threads.submit(() -> callee.getInputStream().transferTo(caller.getOutputStream()));
      caller.getInputStream().transferTo(callee.getOutputStream());
    }
    return null;
  }

  /** The JDK reports some of these timeouts as failures to connect, most often on a busy host. */
  @Test
  void neverReportsAnAppliedRequestInATunnelAsUnavailable() throws Exception {
    Executor reordering =
        task -> {
          long delayMillis = ThreadLocalRandom.current().nextLong(40);
          CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS, threads)
              .execute(task);
        };
    HttpClient busy = proxied().executor(reordering).build();
    Map<String, Future<Throwable>> failures = new HashMap<>();
    for (int i = 0; i < 21; i++) {
      String method = List.of("POST", "PUT", "DELETE").get(i % 3);
      String path = "/" + method + i;
      Duration timeout = Duration.ofMillis(10_000 + 100 * i);
      var _ = threads.submit(this::tunnel);
      failures.put(
          path, threads.submit(() -> catchThrowable(() -> send(busy, method, path, timeout))));
    }
    for (Map.Entry<String, Future<Throwable>> each : failures.entrySet()) {
      Throwable failure = each.getValue().get();
      if (applied.contains(each.getKey())) {
        assertThat(failure).as(each.getKey()).isInstanceOf(OutcomeUnknownException.class);
      }
    }
    assertThat(applied).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"POST", "PUT"})
  void reportsATunnelThatNeverOpensAsUnavailable(String method) {
    assertThatThrownBy(() -> send(proxied().build(), method, "/", Duration.ofMillis(300)))
        .isInstanceOf(UnavailableException.class)
        .hasCauseInstanceOf(HttpConnectTimeoutException.class);
  }

  @ParameterizedTest
  @EnumSource(HttpClient.Version.class)
  void reportsAnUntrustedCertificateAsUnavailable(HttpClient.Version version) {
    HttpClient client = HttpClient.newBuilder().version(version).build();
    assertThatThrownBy(() -> send(client, "POST", "/", Duration.ofMinutes(1)))
        .isInstanceOf(UnavailableException.class)
        .hasCauseInstanceOf(SSLHandshakeException.class);
  }

  @Test
  void aWithdrawnBodyCannotBeSentByALateConnection() {
    WithdrawableBody body = new WithdrawableBody(BodyPublishers.noBody());
    URI uri = URI.create("https://127.0.0.1:" + service.getAddress().getPort());
    HttpRequest request = HttpRequest.newBuilder(uri).PUT(body).build();
    HttpClient client = HttpClient.newBuilder().sslContext(tls).build();

    assertThat(body.withdraw()).isTrue();

    assertThatThrownBy(() -> client.send(request, BodyHandlers.discarding()))
        .hasRootCauseInstanceOf(IllegalStateException.class);
    assertThat(applied).isEmpty();
  }
}

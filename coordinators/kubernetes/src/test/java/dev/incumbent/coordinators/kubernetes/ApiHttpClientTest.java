package dev.incumbent.coordinators.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.testing.Await;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.http.StandardHttpRequest;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.TrustManagerFactory;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * TLS, proxies and token refresh, against a server whose certificate is valid for {@code localhost}
 * but not for its address. It returns a Lease whose holder is the caller's identity.
 */
@Tag("kubernetes")
@Timeout(120)
final class ApiHttpClientTest {
  private static final String PASSWORD = "not-to-be-shown";
  private static final String BY_NAME = "server: 'https://localhost:PORT'";
  private static final String BY_ADDRESS = "server: 'https://127.0.0.1:PORT'";
  private static final String TOKEN = "token: fixed";
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @TempDir static Path directory;
  private static SSLContext tls;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<LeaseApi> opened = new ArrayList<>();
  private HttpsServer server;
  private ServerSocket proxy;

  @BeforeAll
  static void createCertificate() throws Exception {
    Path file = directory.resolve("keys.p12");
    ProcessBuilder keytool =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
            "-genkeypair",
            "-alias",
            "one",
            "-keyalg",
            "EC",
            "-dname",
            "CN=anna",
            "-ext",
            "san=dns:localhost",
            "-keystore",
            file.toString(),
            "-storepass",
            PASSWORD);
    assertThat(keytool.start().waitFor()).isZero();
    KeyStore keys = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
    writePem("one.crt", "CERTIFICATE", keys.getCertificate("one").getEncoded());
    writePem("one.key", "PRIVATE KEY", keys.getKey("one", PASSWORD.toCharArray()).getEncoded());
    KeyManagerFactory own = KeyManagerFactory.getInstance("PKIX");
    own.init(keys, PASSWORD.toCharArray());
    TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
    trusted.init(keys);
    tls = SSLContext.getInstance("TLS");
    tls.init(own.getKeyManagers(), trusted.getTrustManagers(), null);
  }

  private static void writePem(String name, String type, byte[] der) throws IOException {
    String text = Base64.getMimeEncoder().encodeToString(der);
    Files.writeString(
        directory.resolve(name),
        "-----BEGIN " + type + "-----\n" + text + "\n-----END " + type + "-----\n");
  }

  @BeforeEach
  void start() throws IOException {
    proxy = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(tls) {
          @Override
          public void configure(HttpsParameters connection) {
            SSLParameters parameters = tls.getDefaultSSLParameters();
            parameters.setWantClientAuth(true);
            connection.setSSLParameters(parameters);
          }
        });
    server.setExecutor(threads);
    server.createContext("/apis", ApiHttpClientTest::serveLease);
    server.createContext(
        "/.well-known", it -> reply(it, 200, "{\"token_endpoint\": \"" + issuer() + "/token\"}"));
    server.createContext("/token", ApiHttpClientTest::serveToken);
    server.start();
  }

  @AfterEach
  void stop() throws IOException {
    opened.forEach(LeaseApi::close);
    proxy.close();
    server.stop(0);
    threads.shutdownNow();
  }

  @Test
  void verifiesTheCertificateAgainstTlsServerName() throws IOException {
    assertThat(identity(BY_ADDRESS + ", tls-server-name: localhost", TOKEN, _ -> {}))
        .isEqualTo("Bearer fixed");
    for (String wrong : new String[] {"", ", tls-server-name: other.example"}) {
      assertThatThrownBy(() -> identity(BY_ADDRESS + wrong, TOKEN, _ -> {}))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("No subject alternative");
    }
  }

  @Test
  void logsInWithAnEcKeyInPkcs8Format() throws IOException {
    assertThat(identity(BY_NAME, "client-certificate: one.crt, client-key: one.key", _ -> {}))
        .isEqualTo("CN=anna");
  }

  @Test
  void refreshesAnOpenIdConnectToken() throws IOException {
    String user =
        "auth-provider: {name: oidc, config: {client-id: app, id-token: expired, refresh-token: again,"
            + (" idp-issuer-url: '" + issuer() + "'}}");
    assertThat(identity(BY_NAME, user, _ -> {})).isEqualTo("Bearer fresh");
  }

  @Test
  void tunnelsThroughTheProxy() throws Exception {
    Future<String> request = threads.submit(() -> serveProxy(200));
    assertThat(identity(BY_NAME, TOKEN, proxyExcept("*.example.com"))).isEqualTo("Bearer fixed");
    assertThat(request.get()).startsWith("CONNECT localhost:" + server.getAddress().getPort());
  }

  @Test
  void namesTheProxyThatRefuses() {
    Future<?> _ = threads.submit(() -> serveProxy(403));
    assertThatThrownBy(() -> identity(BY_NAME, TOKEN, proxyExcept()))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("via the proxy 127.0.0.1:" + proxy.getLocalPort())
        .hasMessageContaining("403")
        .hasMessageNotContaining(PASSWORD);
  }

  @Test
  void bypassesTheProxyForWildcardsAndEntriesWithSpaces() throws IOException {
    proxy.close();
    assertThat(identity(BY_NAME, TOKEN, proxyExcept("local*"))).isEqualTo("Bearer fixed");
    assertThat(identity(BY_NAME, TOKEN, proxyExcept("*.example.com", " localhost")))
        .isEqualTo("Bearer fixed");
  }

  @Test
  void rejectsAnUnusableProxyWithoutPrintingItsPassword() {
    for (String scheme : new String[] {"socks5://anna:", "http://anna:a "}) {
      String uri = scheme + PASSWORD + "@127.0.0.1:" + proxy.getLocalPort();
      assertThatThrownBy(() -> identity(BY_NAME, TOKEN, config -> config.setHttpsProxy(uri)))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("proxy settings cannot be used")
          .hasMessageNotContaining(PASSWORD);
    }
  }

  @Test
  void tunnelsThroughTheKubeconfigsProxyUrl() throws Exception {
    Future<String> request = threads.submit(() -> serveProxy(200));
    String cluster = BY_NAME + ", proxy-url: 'http://127.0.0.1:" + proxy.getLocalPort() + "'";
    assertThat(identity(cluster, TOKEN, _ -> {})).isEqualTo("Bearer fixed");
    assertThat(request).succeedsWithin(PATIENCE).asString().startsWith("CONNECT localhost:");
  }

  @Test
  void explainsHowToLogInToTheProxy() {
    Future<?> _ = threads.submit(() -> serveProxy(407));
    assertThatThrownBy(() -> identity(BY_NAME, TOKEN, proxyExcept()))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContainingAll("requires a login", "-Djdk.http.auth.tunneling.disabledSchemes=")
        .hasMessageNotContaining(PASSWORD);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Bearer issued", "CN=anna"})
  void keepsItsCredentialsWhileTheProgramFails(String identity, @TempDir Path own)
      throws Exception {
    Path script = Files.writeString(own.resolve("login"), printCredentials(identity));
    LeaseApi api = open(address(BY_NAME, exec(script)), PATIENCE);
    Files.writeString(script, "exit 1");

    Await.until(
        "a rejection reloads the credentials, and names the program",
        () -> catchThrowable(() -> api.get("unauthorized")).getMessage().contains("'/bin/sh'"));

    assertThat(identity(api)).isEqualTo(identity);
  }

  @ParameterizedTest
  @CsvSource({"exit 1, CN=anna", "echo a warning, Bearer issued"})
  void namesAProgramThatFailsAtTheStartAndRunsItAgain(
      String fault, String identity, @TempDir Path own) throws Exception {
    Path script =
        Files.writeString(own.resolve("login"), fault + "\n" + printCredentials(identity));
    LeaseApi api = open(address(BY_NAME, exec(script)), PATIENCE);

    for (ThrowingCallable call :
        List.<ThrowingCallable>of(() -> identity(api), () -> api.list("", "", 1), api::anyRecord)) {
      assertThatThrownBy(call)
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContainingAll("credential program '/bin/sh'", "its output")
          .hasMessageNotContainingAny("Role", "permission", "issued");
    }

    Files.writeString(script, printCredentials(identity));
    Await.until("it logs in", () -> catchThrowable(() -> identity(api)) == null);
    assertThat(identity(api)).isEqualTo(identity);
  }

  private static String exec(Path script) {
    return "exec: {apiVersion: v1, command: /bin/sh, args: ['" + script + "']}";
  }

  private static String printCredentials(String identity) throws IOException {
    Map<String, String> status =
        identity.startsWith("Bearer")
            ? Map.of("token", "issued")
            : Map.of(
                "clientCertificateData",
                Files.readString(directory.resolve("one.crt")),
                "clientKeyData",
                Files.readString(directory.resolve("one.key")));
    return "printf %s '" + Serialization.asJson(Map.of("apiVersion", "v1", "status", status)) + "'";
  }

  /** From Java 26, the JDK's timeout would end the stream. This check also works before that. */
  @Test
  void givesOnlyAWatchNoTimeoutOfTheJdk() {
    try (var client =
        (ApiHttpClient)
            ApiHttpClient.factory().newBuilder().connectTimeout(1, TimeUnit.SECONDS).build()) {
      var request = new StandardHttpRequest.Builder();
      assertThat(
              client
                  .convert((StandardHttpRequest) request.uri(issuer() + "/?watch=true").build())
                  .timeout())
          .isEmpty();
      assertThat(
              client
                  .convert((StandardHttpRequest) request.uri(issuer() + "/?limit=1").build())
                  .timeout())
          .isPresent();
    }
  }

  @Test
  void keepsASilentWatchBeyondTheCallTimeoutAndThenAbortsIt() throws Exception {
    server.createContext(
        "/apis/coordination.k8s.io",
        it -> {
          it.sendResponseHeaders(200, 0);
          it.getResponseBody().flush();
        });
    LeaseApi api = open(address(BY_NAME, TOKEN), Duration.ofSeconds(10));
    long startNanos = System.nanoTime();
    try (InputStream events = api.watch(Duration.ofSeconds(6)).body()) {
      assertThatThrownBy(events::read).isInstanceOf(IOException.class);
    }
    assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
        .isGreaterThan(Duration.ofSeconds(10));
  }

  @Test
  void abortsAWatchThatGetsNoResponse() throws Exception {
    String silent = "server: 'http://127.0.0.1:" + proxy.getLocalPort() + "'";
    LeaseApi api = open(address(silent, TOKEN), Duration.ofSeconds(5));
    assertThatThrownBy(() -> api.watch(Duration.ofHours(1)))
        .hasRootCauseInstanceOf(TimeoutException.class);
    proxy.setSoTimeout((int) PATIENCE.toMillis());
    try (Socket closed = proxy.accept()) {
      closed.setSoTimeout((int) PATIENCE.toMillis());
      assertThat(closed.getInputStream().readAllBytes()).asString(UTF_8).contains("watch=true");
    }
  }

  private Consumer<Config> proxyExcept(String... noProxy) {
    return config -> {
      config.setHttpsProxy("http://anna:" + PASSWORD + "@127.0.0.1:" + proxy.getLocalPort());
      config.setNoProxy(noProxy);
    };
  }

  /** Returns the identity that the server sees with this cluster and user in a kubeconfig. */
  private String identity(String cluster, String user, Consumer<Config> change) throws IOException {
    KubernetesAddress address = address(cluster, user);
    change.accept(address.config());
    LeaseApi api = LeaseApi.open(address, PATIENCE);
    try {
      return identity(api);
    } finally {
      api.close();
    }
  }

  private static String identity(LeaseApi api) {
    return api.get("any").orElseThrow().getSpec().getHolderIdentity();
  }

  private LeaseApi open(KubernetesAddress address, Duration callTimeout) {
    LeaseApi api = LeaseApi.open(address, callTimeout);
    opened.add(api);
    return api;
  }

  private KubernetesAddress address(String cluster, String user) throws IOException {
    String text =
        """
        apiVersion: v1
        kind: Config
        current-context: c
        clusters: [{name: c, cluster: {%s, certificate-authority: one.crt}}]
        users: [{name: u, user: {%s}}]
        contexts: [{name: c, context: {cluster: c, user: u}}]
        """
            .formatted(cluster.replace("PORT", "" + server.getAddress().getPort()), user);
    Path file = Files.writeString(Files.createTempFile(directory, "", ".yaml"), text);
    return KubernetesAddress.of(URI.create("kubernetes:/?kubeconfig=" + file));
  }

  private String issuer() {
    return "https://localhost:" + server.getAddress().getPort();
  }

  private static void serveLease(HttpExchange exchange) throws IOException {
    String identity;
    try {
      identity = ((HttpsExchange) exchange).getSSLSession().getPeerPrincipal().getName();
    } catch (SSLPeerUnverifiedException _) {
      identity = exchange.getRequestHeaders().getFirst("Authorization");
    }
    if (identity == null) {
      reply(exchange, 403, "anonymous");
    } else if (identity.equals("Bearer expired")
        || exchange.getRequestURI().getPath().endsWith("/unauthorized")) {
      reply(exchange, 401, "not part of the next response");
    } else {
      reply(exchange, 200, "{\"spec\": {\"holderIdentity\": \"" + identity + "\"}}");
    }
  }

  private static void serveToken(HttpExchange exchange) throws IOException {
    String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    String token = form.contains("refresh_token=again") ? "fresh" : "expired";
    reply(exchange, 200, "{\"id_token\": \"" + token + "\", \"refresh_token\": \"next\"}");
  }

  private static void reply(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }

  /** Answers one CONNECT request, and returns its text once the client has closed the tunnel. */
  private String serveProxy(int status) throws IOException {
    try (Socket near = proxy.accept();
        Socket far = new Socket(InetAddress.getLoopbackAddress(), server.getAddress().getPort())) {
      InputStream in = near.getInputStream();
      StringBuilder request = new StringBuilder();
      while (request.indexOf("\r\n\r\n") < 0) {
        request.append((char) in.readNBytes(1)[0]);
      }
      String challenge =
          status == 407 ? "Proxy-Authenticate: Basic realm=p\r\nContent-Length: 0\r\n" : "";
      near.getOutputStream()
          .write(("HTTP/1.1 " + status + " \r\n" + challenge + "\r\n").getBytes(UTF_8));
      Future<?> _ = threads.submit(() -> far.getInputStream().transferTo(near.getOutputStream()));
      in.transferTo(far.getOutputStream());
      return request.toString();
    }
  }
}

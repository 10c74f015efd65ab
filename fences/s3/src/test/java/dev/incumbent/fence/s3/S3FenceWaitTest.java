package dev.incumbent.fence.s3;

import static dev.incumbent.fence.s3.S3Scope.append;
import static dev.incumbent.kit.fence.TestClaims.SPACE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.coordinators.s3.MinioServer;
import dev.incumbent.coordinators.s3.RequestProxy;
import dev.incumbent.coordinators.s3.RequestProxy.Quirk;
import dev.incumbent.coordinators.s3.S3Quirks;
import dev.incumbent.coordinators.s3.S3Server;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.kit.fence.TestClaims;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.FenceSettings;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Logger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.s3.S3Client;

/** Slow, silent and throttling servers, as a proxy in front of MinIO. */
@Tag("s3")
@Timeout(value = 90, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class S3FenceWaitTest {
  private static final Duration LEASE = Duration.ofMillis(300);
  private static final Quirk NONE = (_, server) -> server.send();
  private static final Quirk SLOW =
      (_, server) -> {
        pause(LEASE.multipliedBy(2));
        return server.send();
      };

  private volatile Duration lease = LEASE;
  private volatile Quirk quirk = NONE;
  private S3Scope scope;
  private RequestProxy proxy;
  private S3Fence fence;

  @BeforeEach
  void open() throws IOException {
    scope = new S3Scope(MinioServer.shared());
    scope.fence.create(SPACE);
    scope.fence.claim(TestClaims.of(1));
    proxy =
        scope.closedLater(
            new RequestProxy(scope.server.port(), (head, server) -> quirk.respond(head, server)));
    fence = scope.open("candidate", proxy.port());
  }

  @AfterEach
  void close() {
    scope.close();
  }

  private static void pause(Duration time) {
    long endNanos = System.nanoTime() + time.toNanos();
    while (endNanos - System.nanoTime() > 0) {
      LockSupport.parkNanos(endNanos - System.nanoTime());
    }
  }

  /** Returns a claim whose lease is renewed until the test ends it. */
  private Claim renewed(long token) {
    Claim claim = TestClaims.of(token);
    return new Claim(claim.space(), claim.token(), claim.grant(), () -> lease);
  }

  private S3Fence withTimeout(Duration timeout) {
    var uri = CoordinatorUri.of(S3Server.url("candidate", proxy.port(), scope.key));
    return scope.closedLater(S3Fence.of(uri, new FenceSettings(Map.of(), Map.of(), timeout)));
  }

  @Test
  void claimsReadsAndWritesForLongerThanARenewedLease() {
    quirk = SLOW;
    fence.claim(renewed(2));
    append(fence, renewed(2), "slow");
    assertThat(fence.as(WriterIdentity.of(renewed(2))).read()).asString().isEqualTo("slow\n");
  }

  @Test
  void s3_rejectsAnAbandonedPutThatArrivesAfterTheNextClaim() throws Exception {
    CompletableFuture<Void> claimed = new CompletableFuture<>();
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    proxy.onNextPut(server -> {
      lease = Duration.ZERO;
      claimed.join();
      response.complete(server.send());
      return response.join();
    });
    assertThatThrownBy(() -> append(fence, renewed(1), "late"))
        .isInstanceOf(OutcomeUnknownException.class);
    scope.fence.claim(TestClaims.of(2));
    claimed.complete(null);
    assertThat(Await.answer(response)).asString().startsWith("HTTP/1.1 412");
    assertThat(scope.lines()).isEmpty();
    assertThat(proxy.requests()).filteredOn(it -> it.startsWith("PUT")).hasSize(1);
  }

  @Test
  void createsClaimsAndWritesAtOneWritePerSecond() {
    scope.server.keys(scope.key.replace("state", "")).forEach(scope.server::delete);
    quirk = S3Quirks.limitsWrites();
    assertThat(fence.create(SPACE)).isTrue();
    fence.claim(renewed(2));
    append(fence, renewed(2), "first");
    append(fence, renewed(2), "second");
    assertThat(scope.lines()).containsExactly("first", "second");
  }

  /** MinIO closes a connection after a 412, and another thread's PUT must not get it. */
  @Test
  void knowsTheOutcomeOfConcurrentUpdates() throws Exception {
    List<Callable<Boolean>> updates =
        Collections.nCopies(
            60,
            () -> {
              try {
                append(scope.fence, TestClaims.of(1), "line");
                return true;
              } catch (UnavailableException _) {
                return false;
              }
            });
    ExecutorService threads = Executors.newFixedThreadPool(4);
    try {
      int applied = 0;
      for (Future<Boolean> update : threads.invokeAll(updates)) {
        applied += update.get() ? 1 : 0;
      }
      assertThat(scope.lines()).isNotEmpty().hasSize(applied);
    } finally {
      threads.shutdownNow();
    }
  }

  private RequestProxy.PutFault answer(int status, String code, Runnable first) {
    return server -> {
      first.run();
      return S3Quirks.answers(_ -> true, status, code).respond("", server);
    };
  }

  @Test
  void createsAndClaimsOnAServerThatDoesNotRepeatConnectionClose() {
    scope.server.keys(scope.key.replace("state", "")).forEach(scope.server::delete);
    proxy.closeSilently();
    assertThat(fence.create(SPACE)).isTrue();
    S3Fence successor = scope.open("candidate", proxy.port());
    successor.claim(TestClaims.of(2));
    append(successor, TestClaims.of(2), "first");
    assertThat(scope.lines()).containsExactly("first");
  }

  @Test
  void appliesAnUpdateOnceIfItsPutSucceedsWithStatus408() {
    proxy.onNextPut(server -> {
      server.send();
      return answer(408, "RequestTimeout", () -> {}).respond(server);
    });
    append(fence, renewed(1), "once");
    assertThat(scope.lines()).containsExactly("once");
  }

  @Test
  void givesEachRequestTheTimeoutOfItsSettings() {
    S3Fence timed = withTimeout(Duration.ofSeconds(6));
    timed.rehearse();
    quirk =
        (_, server) -> {
          pause(Duration.ofMillis(3_100));
          return server.send();
        };
    append(timed, renewed(1), "slow");
    assertThat(scope.lines()).containsExactly("slow");
  }

  @Test
  void repeatsAPutAfterRequestTimeout() {
    proxy.onNextPut(answer(400, "RequestTimeout", () -> {}));
    append(fence, renewed(1), "once");
    assertThat(scope.lines()).containsExactly("once");
  }

  @ParameterizedTest
  @CsvSource({"429, TooManyRequests", "400, RequestTimeout"})
  void s3_rejectsARepeatAfterTheNextClaim(int status, String code) {
    proxy.onNextPut(answer(status, code, () -> scope.fence.claim(TestClaims.of(2))));
    assertThatThrownBy(() -> append(fence, renewed(1), "late"))
        .isInstanceOf(StaleTokenException.class);
    assertThat(scope.lines()).isEmpty();
  }

  @Test
  void sendsNoRepeatAfterTheLease() {
    proxy.onNextPut(answer(429, "TooManyRequests", () -> lease = Duration.ZERO));
    assertThatThrownBy(() -> append(fence, renewed(1), "late"))
        .isInstanceOfAny(LeadershipLostException.class, OutcomeUnknownException.class);
    assertThat(proxy.requests()).filteredOn(it -> it.startsWith("PUT")).hasSize(1);
  }

  @Test
  void stopsRepeatingAtItsTimeout() {
    quirk = S3Quirks.answers(head -> head.startsWith("PUT"), 429, "TooManyRequests");
    assertThatThrownBy(() -> append(withTimeout(Duration.ofSeconds(5)), renewed(1), "never"))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("429");
    assertThat(proxy.requests()).filteredOn(it -> it.startsWith("PUT")).hasSizeBetween(2, 5);
  }

  @Test
  void doesNotCountTheTimeOfAnUpdatesFunction() {
    Duration timeout = Duration.ofSeconds(4);
    withTimeout(timeout)
        .as(TestClaims.writer(1))
        .update(_ -> {
          pause(timeout);
          return new byte[1];
        });
    assertThat(scope.fence.read()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void endsASilentUploadWithTheLease(boolean tls, @TempDir Path directory) throws Exception {
    KeyStore keys = keyStore(directory.resolve("keys.p12"));
    KeyManagerFactory identity = KeyManagerFactory.getInstance("PKIX");
    identity.init(keys, "changeit".toCharArray());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(keys);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(identity.getKeyManagers(), null, null);
    try (RequestProxy secure =
            new RequestProxy(scope.server.port(), NONE, context.getServerSocketFactory());
        S3Client client =
            S3Server.client("candidate", 0)
                .endpointOverride(
                    URI.create(
                        tls
                            ? "https://127.0.0.1:" + secure.port()
                            : "http://127.0.0.1:" + proxy.port()))
                .httpClientBuilder(
                    UrlConnectionHttpClient.builder()
                        .tlsTrustManagersProvider(trust::getTrustManagers))
                .build()) {
      (tls ? secure : proxy).stallNextPut(() -> lease = Duration.ZERO);
      S3Fence silent = S3Fence.of(client, S3Server.BUCKET, scope.key);
      byte[] content = new byte[S3Fence.MAX_CONTENT_BYTES];
      assertThatThrownBy(() -> silent.as(WriterIdentity.of(renewed(1))).replace(content))
          .isInstanceOf(OutcomeUnknownException.class);
      append(silent, TestClaims.of(1), "next");
      assertThat(scope.lines()).containsExactly("next");
    }
  }

  private static KeyStore keyStore(Path file) throws Exception {
    String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    String flags = "-genkeypair -keyalg EC -dname CN=s3 -ext san=ip:127.0.0.1 -storepass changeit";
    ProcessBuilder builder = new ProcessBuilder(keytool, "-keystore", file.toString());
    builder.command().addAll(List.of(flags.split(" ", -1)));
    assertThat(builder.start().waitFor()).isZero();
    return KeyStore.getInstance(file.toFile(), "changeit".toCharArray());
  }

  @ParameterizedTest
  @CsvSource({"1048576, 1024 KiB", "2, the server or the network was slow"})
  void warnsOnceOfAWriteThatTakesAThirdOfTheTtl(int bytes, String cause) {
    List<String> warnings = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger(S3Fence.class.getPackageName());
    log.setFilter(it -> !it.getMessage().contains(scope.key) || warnings.add(it.getMessage()));
    try {
      append(scope.fence, TestClaims.of(1), "fast");
      assertThat(warnings).isEmpty();
      quirk = SLOW;
      fence.as(WriterIdentity.of(renewed(1))).replace(new byte[bytes]);
      fence.as(WriterIdentity.of(renewed(1))).replace(new byte[1]);
      assertThat(warnings).singleElement().asString().contains("unable to claim", cause);
    } finally {
      log.setFilter(null);
    }
  }

  @Test
  void namesTheSizeAndTheTtlWhenAClaimRunsOutOfTime() {
    scope.fence.as(TestClaims.writer(1)).replace(new byte[1 << 20]);
    proxy.onNextPut(_ -> {
      pause(Duration.ofSeconds(1));
      lease = Duration.ZERO;
      return new byte[0];
    });
    assertThatThrownBy(() -> fence.claim(renewed(2)))
        .isInstanceOf(OutcomeUnknownException.class)
        .hasMessageMatching(".*1024 KiB, .* needs a TTL of at least ([4-9]|\\d\\d) s.*");
  }

  @Test
  void writesToABucketThatDemandsEncryptionOnlyWithSse() {
    quirk =
        S3Quirks.answers(
            head ->
                head.startsWith("PUT") && !head.contains("x-amz-server-side-encryption: AES256"),
            403,
            "AccessDenied");
    assertThatThrownBy(() -> fence.claim(TestClaims.of(2)))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("set sse");
    URI uri = URI.create(S3Server.url("candidate", proxy.port(), scope.key) + "&sse=AES256");
    try (S3Fence encrypting = S3Fence.of(uri)) {
      encrypting.claim(TestClaims.of(2));
      append(encrypting, TestClaims.of(2), "encrypted");
    }
    assertThat(scope.lines()).containsExactly("encrypted");
  }
}

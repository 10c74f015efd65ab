package dev.incumbent.fence.http;

import static dev.incumbent.kit.fence.TestClaims.writer;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.election.Leadership;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.fencing.internal.TimeLeft;
import dev.incumbent.kit.fence.TestClaims;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Isolated, because one test sets a system property. */
@Tag("http")
@Isolated
final class HttpFenceTest {
  private FileService service;

  @BeforeEach
  void startService(@TempDir Path root) throws IOException {
    service = new FileService(root);
  }

  @AfterEach
  void stopService() {
    service.close();
  }

  private HttpFence answering(int status) {
    service.route("/" + status, _ -> new FencingResponse(status, Map.of(), ""));
    return HttpFence.of(FileService.CLIENT, service.uri("/" + status));
  }

  @Test
  void onlyTheFenceCanConfirmAClaim() {
    Map.of(
            200,
            OutcomeUnknownException.class,
            204,
            OutcomeUnknownException.class,
            408,
            OutcomeUnknownException.class,
            504,
            OutcomeUnknownException.class,
            307,
            RejectedException.class,
            401,
            RejectedException.class,
            404,
            RejectedException.class,
            429,
            UnavailableException.class)
        .forEach((status, type) ->
            assertThatThrownBy(() -> answering(status).claim(TestClaims.of(1))).isInstanceOf(type));
  }

  @Test
  void theServicesOwnConflictIsNotStaleness() throws Exception {
    HttpRequest request = service.post("/409", "x", new byte[0]);
    assertThat(answering(409).send(writer(1), request, BodyHandlers.discarding()).statusCode())
        .isEqualTo(409);
  }

  @Test
  void preFlightCheckFailsOnlyForAWrongSecretOrAddress() throws Exception {
    for (int status : List.of(301, 307, 401, 403, 404)) {
      assertThatThrownBy(answering(status)::rehearse)
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("status " + status);
    }
    for (int status : List.of(200, 400, 405, 409, 422, 429, 500, 503)) {
      answering(status).rehearse();
    }
    service.fence.rehearse();
    assertThat(service.store.findState().orElseThrow().token()).isZero();

    service.close();
    assertThatThrownBy(service.fence::rehearse).isInstanceOf(UnavailableException.class);
  }

  @Test
  void aRequestThatOutlastsItsLeaseIsUnknownAndIsRejectedAfterTheNextClaim() throws Exception {
    AtomicReference<Duration> lease = new AtomicReference<>(Duration.ofMinutes(10));
    CompletableFuture<Boolean> claimed = new CompletableFuture<>();
    CompletableFuture<Throwable> rejection = new CompletableFuture<>();
    service.route(
        "/slow",
        exchange -> {
          lease.set(Duration.ZERO);
          claimed.join();
          var caller =
              FencingHeader.parse(exchange.getRequestHeaders().getFirst(FencingHeader.NAME));
          rejection.complete(
              catchThrowable(() -> service.store.as(caller).replace("x", new byte[1])));
          return new FencingResponse(204, Map.of(), "");
        });
    service.fence.claim(TestClaims.of(1));
    WriterIdentity one = writer(1);
    WriterIdentity deposed = new WriterIdentity(one.space(), one.token(), one.grant(), lease::get);
    HttpRequest request = service.post("/slow", "x", new byte[0]);

    try {
      assertThatThrownBy(() -> service.fence.send(deposed, request, BodyHandlers.discarding()))
          .isInstanceOf(OutcomeUnknownException.class)
          .hasMessageContaining("the lease ended");
      assertThat(Thread.interrupted()).isFalse();
      service.fence.claim(TestClaims.of(2));
    } finally {
      claimed.complete(true);
    }

    assertThat(rejection.get()).isInstanceOf(StaleTokenException.class);
    assertThat(service.effects()).isEmpty();
  }

  @Test
  @Timeout(60)
  void aResponseThatStallsAfterItsHeadersIsUnknownAndItsConnectionIsClosed() throws Exception {
    CompletableFuture<Boolean> closed = new CompletableFuture<>();
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      new Thread(() -> stallAfterHeaders(server, closed)).start();
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.getLocalPort()))
              .POST(HttpRequest.BodyPublishers.noBody())
              .timeout(Duration.ofSeconds(3))
              .build();

      assertThatThrownBy(() -> service.fence.send(writer(1), request, BodyHandlers.ofString()))
          .isInstanceOf(OutcomeUnknownException.class);

      assertThat(Thread.interrupted()).isFalse();
      assertThat(closed.get()).isTrue();
    }
  }

  private static void stallAfterHeaders(ServerSocket server, CompletableFuture<Boolean> closed) {
    try (Socket client = server.accept()) {
      var _ = client.getInputStream().read();
      client
          .getOutputStream()
          .write("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf".getBytes(UTF_8));
      client.getInputStream().transferTo(OutputStream.nullOutputStream());
      closed.complete(true);
    } catch (IOException e) {
      closed.completeExceptionally(e);
    }
  }

  @Test
  void aRequestGetsThirtySecondsUnlessItHasItsOwnTimeout() throws Exception {
    service.fence.claim(TestClaims.of(1));
    HttpRequest plain = service.post("/fenced", "x", new byte[0]);
    HttpRequest patient =
        HttpRequest.newBuilder(plain, (_, _) -> true).timeout(Duration.ofHours(1)).build();

    assertThat(service.fence.send(writer(1), plain, BodyHandlers.discarding()).request().timeout())
        .contains(Duration.ofSeconds(30));
    assertThat(
            service.fence.send(writer(1), patient, BodyHandlers.discarding()).request().timeout())
        .contains(Duration.ofHours(1));
  }

  static Stream<Failure> failuresOfAnotherToken() {
    return Stream.of(
        Failure.staleToken("the service's lock", 77, 78),
        new Failure(FailureCode.LEADERSHIP_LOST, "the service's lock was lost", "77", ""));
  }

  @ParameterizedTest
  @MethodSource("failuresOfAnotherToken")
  void theRejectionOfTheServicesOwnTokenEndsNoLeadership(Failure failure) throws Exception {
    String result = FencingResult.format(failure);
    service.route("/locked", _ -> new FencingResponse(409, Map.of(FencingResult.NAME, result), ""));
    HttpRequest request = service.post("/locked", "x", new byte[0]);
    List<String> calls = new CopyOnWriteArrayList<>();
    Object leadership =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Leadership.class},
            (_, method, _) -> {
              calls.add(method.getName());
              return Duration.ofMinutes(1);
            });
    WriterIdentity own = writer(1);
    WriterIdentity leader =
        new WriterIdentity(
            own.space(), own.token(), own.grant(), new TimeLeft((Leadership) leadership));

    assertThatThrownBy(() -> service.fence.send(leader, request, BodyHandlers.discarding()))
        .isInstanceOf(failure.toException().getClass());

    assertThat(calls).containsOnly("remaining");
  }

  @Test
  void aRejectionIsNotPassedToTheBodyHandler(@TempDir Path downloads) throws Exception {
    service.fence.claim(TestClaims.of(2));
    HttpRequest request = service.post("/fenced", "x", new byte[0]);
    assertThatThrownBy(() ->
            service.fence.send(
                writer(1), request, BodyHandlers.ofFile(downloads.resolve("report"))))
        .isInstanceOf(StaleTokenException.class);
    assertThat(downloads).isEmptyDirectory();
  }

  @Test
  void sendsCredentialsWithClaimsAndWrites() throws Exception {
    List<String> seen = new CopyOnWriteArrayList<>();
    service.route(
        "/private",
        exchange -> {
          seen.add(
              exchange.getRequestMethod()
                  + " "
                  + exchange.getRequestHeaders().getFirst("Authorization"));
          return new FencingResponse(401, Map.of(), "");
        });
    HttpFence fence =
        HttpFence.of(FileService.CLIENT, service.uri("/private?key=hunter2"))
            .authenticatedBy(request -> request.setHeader("Authorization", "Bearer abc"));
    assertThatThrownBy(() -> fence.claim(TestClaims.of(1)))
        .hasMessageContaining("401")
        .hasMessageNotContaining("hunter2");
    fence.send(writer(1), service.post("/private", "x", new byte[0]), BodyHandlers.discarding());
    assertThat(seen).containsExactly("PUT Bearer abc", "POST Bearer abc");
  }

  @Test
  void aRefusedConnectionIsNotAnUnknownOutcome() {
    service.close();
    assertThatThrownBy(() -> service.fence.claim(TestClaims.of(1)))
        .isInstanceOf(UnavailableException.class);
  }

  @Test
  void rejectsAClientThatCouldRepeatAWrite() {
    URI endpoint = service.uri("/fence");
    HttpClient redirecting =
        HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NORMAL).build();
    assertThatThrownBy(() -> HttpFence.of(redirecting, endpoint))
        .hasMessageContaining("Redirect.NEVER");
    System.setProperty("jdk.httpclient.enableAllMethodRetry", "");
    try {
      assertThatThrownBy(() -> HttpFence.of(FileService.CLIENT, endpoint))
          .hasMessageContaining("enableAllMethodRetry");
    } finally {
      System.clearProperty("jdk.httpclient.enableAllMethodRetry");
    }
    assertThatThrownBy(() -> HttpFence.of(FileService.CLIENT, URI.create("/fence")))
        .isInstanceOf(IllegalArgumentException.class);
  }
}

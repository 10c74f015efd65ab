package dev.incumbent.fence.http;

import static dev.incumbent.kit.fence.TestClaims.writer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.Leadership;
import dev.incumbent.error.Failure;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.fencing.internal.TimeLeft;
import dev.incumbent.kit.fence.TestClaims;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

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
    service.route("/" + status, exchange -> new FencingResponse(status, Map.of(), ""));
    return HttpFence.of(FileService.CLIENT, service.uri("/" + status));
  }

  @Test
  void onlyTheFenceCanConfirmAClaim() {
    Map.of(
            200,
            OutcomeUnknownException.class,
            204,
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
        .forEach(
            (status, type) ->
                assertThatThrownBy(() -> answering(status).claim(TestClaims.of(1)))
                    .isInstanceOf(type));
  }

  @Test
  void theServicesOwnConflictIsNotStaleness() throws Exception {
    HttpRequest request = service.post("/409", "x", new byte[0]);
    assertThat(answering(409).send(writer(1), request, BodyHandlers.discarding()).statusCode())
        .isEqualTo(409);
  }

  @Test
  void theRejectionOfTheServicesOwnTokenEndsNoLeadership() throws Exception {
    String result = FencingResult.format(Failure.staleToken("the service's lock", 77, 78));
    service.route(
        "/locked", exchange -> new FencingResponse(409, Map.of(FencingResult.NAME, result), ""));
    HttpRequest request = service.post("/locked", "x", new byte[0]);
    List<String> calls = new CopyOnWriteArrayList<>();
    Object leadership =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Leadership.class},
            (proxy, method, arguments) -> {
              calls.add(method.getName());
              return Duration.ofMinutes(1);
            });
    WriterIdentity own = writer(1);
    WriterIdentity leader =
        new WriterIdentity(
            own.space(), own.token(), own.grant(), new TimeLeft((Leadership) leadership));

    assertThatThrownBy(() -> service.fence.send(leader, request, BodyHandlers.discarding()))
        .isInstanceOf(StaleTokenException.class);

    assertThat(calls).containsOnly("remaining");
  }

  @Test
  void aRejectionIsNotPassedToTheBodyHandler(@TempDir Path downloads) throws Exception {
    service.fence.claim(TestClaims.of(2));
    HttpRequest request = service.post("/fenced", "x", new byte[0]);
    assertThatThrownBy(
            () ->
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

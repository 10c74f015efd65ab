package dev.incumbent.agent;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.output.HttpPage;
import dev.incumbent.threads.internal.Daemon;
import java.io.IOException;
import java.lang.System.Logger;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves a JSON API with the JDK's HTTP server. A request holds a thread only while it is read, for
 * at most 5 s. It never evicts a request, which may be a heartbeat.
 */
public final class ApiServer implements AutoCloseable {
  /** The longest time for which an endpoint may delay its reply on purpose. */
  static final long MAX_WAIT_MILLIS = 30_000;

  private static final Logger LOG = System.getLogger(ApiServer.class.getName());
  private static final int THREADS = 32;
  private static final int MAX_BODY_BYTES = 32 * 1024;

  /**
   * One operation. Those below {@code /v1/} are subject to {@link ApiAccess}.
   *
   * @param path may have one placeholder in braces
   */
  record Endpoint(
      String method, String path, Function<ApiRequest, CompletionStage<HttpPage>> handler) {}

  private final HttpServer server;
  private final ApiAccess access;
  private final ExecutorService threads =
      Daemon.pool(THREADS, it -> Daemon.thread("incumbent-http", it));
  private final ScheduledExecutorService timer =
      Daemon.timer(it -> Daemon.thread("incumbent-token-file", it));

  /**
   * @param bind is called after the settings are in place, because the JDK reads them only once
   */
  public ApiServer(Supplier<HttpServer> bind, ApiAccess access, int maxConnections) {
    this.access = access;
    // The JDK's server has no other settings. Without nodelay, a reply's body waits for 40 ms.
    Map.of(
            "sun.net.httpserver.nodelay", "true",
            "sun.net.httpserver.maxReqTime", "5",
            "sun.net.httpserver.maxRspTime", "60",
            "sun.net.httpserver.maxIdleConnections", Integer.toString(maxConnections),
            "jdk.httpserver.maxConnections", Integer.toString(maxConnections))
        .forEach(System.getProperties()::putIfAbsent);
    server = bind.get();
  }

  /**
   * Starts answering.
   *
   * @param redactor removes secrets from error messages
   * @param onProblem is called for each POST that lacks the token, and repeatedly while the token
   *     file is unusable
   */
  void start(List<Endpoint> endpoints, UnaryOperator<String> redactor, Consumer<String> onProblem) {
    if (access.hasFile()) {
      // Otherwise an idle agent would honour a replaced token for a minute from its next use.
      Runnable check = () -> access.reload().ifPresent(onProblem);
      var _ = timer.scheduleWithFixedDelay(Daemon.lasting(check), 1, 1, TimeUnit.SECONDS);
    }
    List<Map.Entry<Pattern, Endpoint>> routes =
        endpoints.stream()
            .map(it -> Map.entry(Pattern.compile(it.path().replaceAll("\\{.*}", "([^/]+)")), it))
            .toList();
    server.createContext(
        "/",
        exchange -> {
          byte[] body = exchange.getRequestBody().readNBytes(MAX_BODY_BYTES + 1);
          var _ =
              CompletableFuture.completedFuture(body)
                  .thenCompose(it -> route(routes, exchange, it))
                  .exceptionally(failure -> {
                    ApiException error = errorOf(failure);
                    HttpPage page = error.page(redactor);
                    if (page.status() == 401 && exchange.getRequestMethod().equals("POST")) {
                      String rejected = "an application was rejected: " + error.getMessage();
                      onProblem.accept(access.reload().orElse(rejected));
                    }
                    return page;
                  })
                  .thenAccept(page -> send(exchange, page));
        });
    server.setExecutor(threads);
    server.start();
  }

  private CompletionStage<HttpPage> route(
      List<Map.Entry<Pattern, Endpoint>> routes, HttpExchange exchange, byte[] body) {
    String path = exchange.getRequestURI().getRawPath();
    if (path.startsWith("/v1/")) {
      access.check(exchange.getRequestHeaders());
    }
    for (Map.Entry<Pattern, Endpoint> route : routes) {
      Matcher match = route.getKey().matcher(path);
      if (match.matches()) {
        requireForm(route.getValue().method(), exchange, body);
        String query = Objects.toString(exchange.getRequestURI().getRawQuery(), "");
        String parameter = match.group(match.groupCount());
        ApiRequest request = new ApiRequest(parameter, query, exchange.getRequestHeaders(), body);
        return route.getValue().handler().apply(request);
      }
    }
    throw new ApiException(
        404, "not-found", "no such path; see /openapi.json, and write a / in a name as %2F");
  }

  /** A web page needs a CORS preflight to send this content type, and the preflight is rejected. */
  private static void requireForm(String method, HttpExchange exchange, byte[] body) {
    if (!exchange.getRequestMethod().equals(method)) {
      exchange.getResponseHeaders().set("Allow", method);
      throw new ApiException(405, "method-not-allowed", "this path allows only " + method);
    }
    String type = Objects.toString(exchange.getRequestHeaders().getFirst("Content-Type"), "");
    if (method.equals("POST") && !type.matches("(?i)application/json *(;.*)?")) {
      throw new ApiException(
          415, "unsupported-media-type", "the content type is wrong: expected application/json");
    }
    if (body.length > MAX_BODY_BYTES) {
      throw new ApiException(413, "too-large", "the body is too large: expected at most 32 KiB");
    }
  }

  /** Takes the failure of a composed stage, which is always a {@code CompletionException}. */
  private static ApiException errorOf(Throwable thrown) {
    Throwable cause = Objects.requireNonNullElse(thrown.getCause(), thrown);
    String message = String.valueOf(cause.getMessage());
    if (cause instanceof ApiException error) {
      return error;
    }
    if (cause instanceof IncumbentException e && e.code() != FailureCode.REJECTED) {
      return new ApiException(503, "unavailable", message);
    }
    if (cause instanceof IncumbentException || cause instanceof IllegalArgumentException) {
      return new ApiException(400, "bad-request", message);
    }
    LOG.log(Logger.Level.ERROR, "a request failed", cause);
    return new ApiException(500, "internal", "the request failed; see the agent's log");
  }

  private static void send(HttpExchange exchange, HttpPage page) {
    if (page.status() == 401) {
      exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer");
    }
    try {
      page.send(exchange);
    } catch (IOException e) {
      LOG.log(Logger.Level.DEBUG, "a client closed its connection before the reply", e);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
    timer.shutdownNow();
  }
}

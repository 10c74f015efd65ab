package dev.incumbent.coordinators.consul;

import dev.incumbent.client.store.HttpCalls;
import dev.incumbent.client.store.RetryAfter;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.StoreThrottledException;
import dev.incumbent.error.UnavailableException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Sends key-value requests to a Consul agent.
 *
 * <p>No request is sent twice: the JDK client retries a {@code PUT} only if it could not connect.
 * Redirects are not followed, so the token is never sent elsewhere.
 *
 * <p>Threads: thread-safe. A call blocks up to its timeout.
 */
final class ConsulAgent {
  /** Consistent mode: the leader confirms with a quorum that it is still the leader. */
  static final String CONSISTENT = "consistent";

  private static final Set<Integer> DENIALS = Set.of(401, 403);
  private static final int TOO_MANY_REQUESTS = 429;
  private static final String TOKEN_HEADER = "X-Consul-Token";
  private static final int MAX_MESSAGE = 300;

  /**
   * An HTTP response.
   *
   * @param index the {@code X-Consul-Index} header, or 0. Consul sends it with every read result,
   *     even for a missing key, so a response without it comes from a proxy
   * @param retryAfter the delay before the next request, if the response asks for one
   */
  record Reply(int status, String body, long index, Optional<Duration> retryAfter) {
    boolean isOk() {
      return status == 200;
    }

    boolean isFound() {
      return isOk() && index > 0;
    }

    boolean isMissing() {
      return status == 404 && index > 0;
    }

    boolean isDenied() {
      return DENIALS.contains(status);
    }
  }

  private final ConsulAddress address;
  private final AclToken token;
  private final HttpCalls http;

  ConsulAgent(ConsulAddress address) {
    this.address = address;
    token = new AclToken(address.token(), address.tokenFile());
    HttpClient.Builder builder = HttpClient.newBuilder();
    address.trust().ifPresent(builder::sslContext);
    http = new HttpCalls(builder, "incumbent-consul");
  }

  String label() {
    return address.label();
  }

  /**
   * Reads a key, which may be missing.
   *
   * @throws UnavailableException on any other response, or if there is no response
   */
  Reply read(String key, String settings, CallDeadline limit) {
    Reply reply;
    try {
      reply = get(key, settings, limit.left());
    } catch (IOException e) {
      throw unreachable(key, e);
    }
    if (!reply.isFound() && !reply.isMissing()) {
      throw refused("key '" + key + "' cannot be read", reply);
    }
    return reply;
  }

  /**
   * Sends a GET request for a key, with {@code settings} as the query string.
   *
   * @throws IOException if there was no response in time
   */
  Reply get(String key, String settings, Duration within) throws IOException {
    return send(request(key, settings).GET(), within);
  }

  /**
   * Writes a key.
   *
   * @throws ConnectException if nothing was sent
   * @throws IOException if there was no response in time; the write may have been applied
   */
  Reply put(String key, String settings, String value, CallDeadline limit) throws IOException {
    return send(request(key, settings).PUT(BodyPublishers.ofString(value)), limit.left());
  }

  /**
   * Rejects a URI without {@code dc} if the agent knows several datacenters, each of which has its
   * own keys. The request needs no privilege, and a proxy that does not pass it on is accepted.
   */
  void requireDatacenter(CallDeadline limit) {
    if (address.datacenter().isPresent()) {
      return;
    }
    Reply reply;
    try {
      reply = send(request("catalog/datacenters").GET(), limit.left());
    } catch (IOException e) {
      throw unavailable("the datacenters cannot be listed: " + e.getMessage());
    }
    if (reply.status() >= 500 || reply.retryAfter().isPresent()) {
      throw refused("the datacenters cannot be listed", reply);
    }
    String names = reply.body().replaceAll("[\\s\"]", "");
    if (reply.isOk() && names.matches("\\[[\\w.-]+,[\\w.,-]+]")) {
      throw new StoreDeniedException(
          ("%s: this agent's datacenter has no elections yet, and each of the datacenters %s would"
                  + " elect its own leader. Add dc=NAME to the URI, with the same name everywhere")
              .formatted(label(), names.replace(",", ", ")));
    }
  }

  private HttpRequest.Builder request(String key, String settings) {
    String datacenter = address.datacenter().map(it -> "&dc=" + it).orElse("");
    return request("kv/" + key + "?" + settings + datacenter);
  }

  private HttpRequest.Builder request(String path) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(address.agent() + "/v1/" + path));
    token.current().ifPresent(it -> request.header(TOKEN_HEADER, it));
    return request;
  }

  private Reply send(HttpRequest.Builder request, Duration within) throws IOException {
    CompletableFuture<HttpResponse<String>> answer =
        http.start(request.build(), BodyHandlers.ofString(), within);
    try {
      return reply(answer.get());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the response");
    } catch (ExecutionException e) {
      String via = proxy().map(it -> " (via the proxy " + it + ")").orElse("");
      throw e.getCause() instanceof ConnectException
          ? new ConnectException("could not connect" + via)
          : new IOException(explain(e) + via, e);
    } finally {
      answer.cancel(true);
    }
  }

  private Optional<String> proxy() {
    return http.proxy(URI.create(address.agent()));
  }

  private static Reply reply(HttpResponse<String> response) {
    int status = response.statusCode();
    String body = response.body();
    Optional<String> sent = response.request().headers().firstValue(TOKEN_HEADER);
    return new Reply(
        status,
        status == 200 ? body : sent.map(it -> body.replace(it, "***")).orElse(body),
        response.headers().firstValueAsLong("X-Consul-Index").orElse(0),
        response
            .headers()
            .firstValue("Retry-After")
            .or(() -> Optional.of("").filter(_ -> status == TOO_MANY_REQUESTS))
            .map(it -> RetryAfter.parse(it, Instant.now())));
  }

  private static String explain(ExecutionException failed) {
    Throwable cause = failed.getCause() == null ? failed : failed.getCause();
    String message = cause.getMessage();
    return message == null ? "the connection was lost" : message;
  }

  /** Closes the connections once the requests in flight have ended. */
  void close() {
    http.close();
  }

  /** Describes an error response for a user-facing message. */
  String explain(Reply reply) {
    if (reply.isOk() || reply.status() == 404) {
      return "the response (status "
          + reply.status()
          + ") is not from Consul, or "
          + proxy().map(it -> "the proxy " + it).orElse("a proxy")
          + " has removed its X-Consul-Index header";
    }
    String said = reply.body().lines().findFirst().orElse("");
    String cut = said.length() > MAX_MESSAGE ? said.substring(0, MAX_MESSAGE) + "…" : said;
    String source = proxy().map(it -> "the proxy " + it + " or Consul").orElse("Consul");
    return source + " returned " + reply.status() + (cut.isEmpty() ? "" : " " + cut);
  }

  /** Returns the exception for a request that Consul did not execute. */
  UnavailableException refused(String effect, Reply reply) {
    String message = explain(reply) + " (" + label() + ": " + effect + ")";
    if (reply.isDenied()) {
      String bypass =
          proxy().isPresent()
              ? ". To bypass the proxy, add Consul's host to -Dhttp.nonProxyHosts. If Consul denied it: "
              : ". ";
      return new StoreDeniedException(message + bypass + remedy());
    }
    return reply.retryAfter().isPresent()
        ? new StoreThrottledException(message, reply.retryAfter().get())
        : new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, message));
  }

  private String remedy() {
    return token
        .unusableFile()
        .map(it -> "$" + ConsulProvider.TOKEN_FILE + " (" + it + ") must be a readable token file")
        .orElse(
            "Use an ACL token with key_prefix \""
                + address.prefix()
                + "/\" { policy = \"write\" }, or \"read\" for an observer");
  }

  /** Returns the exception for a call that definitely had no effect. */
  UnavailableException unavailable(String message) {
    return new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, label() + ": " + message));
  }

  /** Like {@link #unavailable}, for a request that received no response. */
  UnavailableException unreachable(String key, IOException e) {
    String message = label() + ": cannot reach key '" + key + "': " + e.getMessage();
    return new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, message), e);
  }
}

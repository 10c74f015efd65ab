package dev.incumbent.fence.http;

import static dev.incumbent.kit.fence.TestClaims.SPACE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.incumbent.error.Failure;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.files.FileFence;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.kit.fence.FenceUnderTest;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A service on loopback that stores each request's body as a file, through a file fence. */
final class FileService implements AutoCloseable {
  static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  final FileFence store;
  final HttpFence fence;

  /** Makes the service close the connection instead of responding, once. */
  final AtomicBoolean dropsReply = new AtomicBoolean();

  private final Path root;
  private final Map<String, Integer> applied = new ConcurrentHashMap<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;
  private volatile CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);

  @FunctionalInterface
  interface Route {
    FencingResponse handle(HttpExchange exchange) throws Exception;
  }

  @FunctionalInterface
  private interface FileWrite {
    void write(@Nullable String header, String name, byte[] body) throws Exception;
  }

  FileService(Path root) throws IOException {
    this.root = root;
    store = FileFence.of(root);
    store.create(SPACE);
    server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
    server.setExecutor(threads);
    ClaimEndpoint claims = ClaimEndpoint.of(store);
    route("/fence", exchange -> claims.handle(exchange.getRequestMethod(), header(exchange)));
    writeRoute(
        "/fenced",
        (header, name, body) -> store.as(FencingHeader.parse(header)).replace(name, body));
    writeRoute("/split", this::checkThenWrite);
    writeRoute("/unfenced", this::writeUnfenced);
    server.start();
    fence = HttpFence.of(CLIENT, uri("/fence"));
  }

  URI uri(String path) {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path);
  }

  HttpRequest post(String path, String name, byte[] body) {
    return HttpRequest.newBuilder(uri(path + "?" + FencingHeader.encode(name)))
        .POST(BodyPublishers.ofByteArray(body))
        .build();
  }

  private static @Nullable String header(HttpExchange exchange) {
    return exchange.getRequestHeaders().getFirst(FencingHeader.NAME);
  }

  private void writeRoute(String path, FileWrite write) {
    route(
        path,
        exchange -> {
          String name = exchange.getRequestURI().getQuery();
          write.write(header(exchange), name, exchange.getRequestBody().readAllBytes());
          applied.merge(name, 1, Integer::sum);
          return new FencingResponse(204, Map.of(), "");
        });
  }

  void route(String path, Route route) {
    server.createContext(
        path,
        exchange -> {
          try (exchange) {
            gate.join();
            FencingResponse response = run(route, exchange);
            if (!dropsReply.getAndSet(false)) {
              byte[] body = response.body().getBytes(UTF_8);
              response.headers().forEach(exchange.getResponseHeaders()::set);
              exchange.sendResponseHeaders(response.status(), body.length == 0 ? -1 : body.length);
              exchange.getResponseBody().write(body);
            }
          }
        });
  }

  private static FencingResponse run(Route route, HttpExchange exchange) throws IOException {
    try {
      return route.handle(exchange);
    } catch (IncumbentException e) {
      return FencingResponse.of(e);
    } catch (Exception e) {
      throw new IOException(e);
    }
  }

  /** The control, and what a checking proxy does: the check, followed by a separate write. */
  private void checkThenWrite(@Nullable String header, String name, byte[] body) throws Exception {
    Optional<Failure> rejection =
        store.findState().orElseThrow().findRejection(FencingHeader.parse(header));
    if (rejection.isPresent()) {
      throw rejection.get().toException();
    }
    // Stands for a short pause: a write is late only if a claim and a read fit in here.
    TimeUnit.MILLISECONDS.sleep(name.hashCode() & 31);
    Files.write(root.resolve(name), body);
  }

  /** Syncs as often as the file fence does. */
  private void writeUnfenced(@Nullable String header, String name, byte[] body) throws IOException {
    Path staged = Files.write(root.resolve(name + ".new"), body);
    sync(staged);
    Files.move(staged, root.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    sync(root);
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }

  FenceUnderTest underTest() {
    return withLeaderChecks()
        .splitWrites((claim, effect) -> write("/split", claim, effect))
        .refusesWithoutToken((_, effect) -> {
          HttpResponse<String> response =
              CLIENT.send(post("/fenced", effect, new byte[1]), BodyHandlers.ofString());
          assertThat(response.statusCode()).isEqualTo(400);
          throw FencingResult.parse(response.headers().firstValue(FencingResult.NAME).orElseThrow())
              .toException();
        })
        .losesWriteReplies(
            (claim, effect) -> {
              dropsReply.set(true);
              write("/fenced", claim, effect);
            },
            this::count)
        .losesClaimReplies(() -> {
          dropsReply.set(true);
          return fence;
        })
        .obstructedBy(() -> {
          gate = new CompletableFuture<>();
          return () -> gate.complete(true);
        })
        .lostBy(() ->
            Files.move(
                root.resolve(".incumbent"), root.resolveSibling(root.getFileName() + "-lost")))
        .clearedBy(() -> {
          for (String effect : effects()) {
            Files.delete(root.resolve(effect));
          }
        })
        .closedBy(this::close);
  }

  private FenceUnderTest withLeaderChecks() {
    return FenceUnderTest.of(
            SPACE, () -> fence, (claim, effect) -> write("/fenced", claim, effect), this::effects)
        .endsStaleLeaderships((leader, effect, _) ->
            fence.send(leader, post("/fenced", effect, new byte[1]), BodyHandlers.discarding()))
        .endsLeadershipsOnlyByItsOwnCheck()
        .writesLastCheckpoints((leader, effect, _) ->
            fence.send(
                WriterIdentity.of(leader),
                post("/fenced", effect, new byte[1]),
                BodyHandlers.discarding()))
        .waitsForSlowWrites((claim, effect) -> {
          gate =
              new CompletableFuture<Boolean>().completeOnTimeout(true, 300, TimeUnit.MILLISECONDS);
          write("/fenced", claim, effect);
        })
        .abandonsUnansweredWrites((claim, effect) -> {
          gate = new CompletableFuture<>();
          write("/fenced", claim, effect);
        })
        .misconfiguredBy(() -> {
          route("/private", _ -> new FencingResponse(401, Map.of(), ""));
          return HttpFence.of(CLIENT, uri("/private"));
        });
  }

  long count(String effect) {
    return applied.getOrDefault(effect, 0);
  }

  private void write(String path, Claim claim, String effect) throws InterruptedException {
    var response =
        fence.send(
            WriterIdentity.of(claim), post(path, effect, new byte[1]), BodyHandlers.discarding());
    assertThat(response.statusCode()).isEqualTo(204);
  }

  Set<String> effects() throws IOException {
    try (Stream<Path> files = Files.list(root)) {
      return files
          .map(it -> it.getFileName().toString())
          .filter(it -> !it.startsWith("."))
          .collect(Collectors.toSet());
    }
  }

  @Override
  public void close() {
    gate.complete(true);
    server.stop(0);
    threads.shutdown();
    Await.until(threads::isTerminated);
    store.close();
  }
}

package dev.incumbent.examples.routed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.ClaimReservation;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.shards.NotOwnerException;
import dev.incumbent.shards.ShardOwner;
import dev.incumbent.shards.Shards;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.sql.DataSource;
import org.sqlite.SQLiteDataSource;

/** Every replica accepts a POST with a page's name, and the owner of its shard counts the view. */
public final class PageViews implements AutoCloseable {
  private static final String FORWARDED = "Forwarded-To-Owner";
  private static final int MISDIRECTED = 421;
  private static final int MAX_PAGE_BYTES = 200;

  /** Longer than the TTL, so that a request also outlasts its owner's crash. */
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** Unbounded, or two replicas whose threads all forward to each other would deadlock. */
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private final ClaimReservation claims;
  private final Incumbent incumbent;
  private final ViewCounts counts;
  private final HttpServer server;
  final String address;
  final Shards shards;

  PageViews(DataSource pool, Duration rebalanceDelay) throws IOException, SQLException {
    FencedDataSource database = FencedDataSource.of(pool);
    database.create();
    claims = database.reserveClaimConnections();
    counts = new ViewCounts(database);
    incumbent = Incumbent.connect(pool);
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    address = "http://127.0.0.1:" + server.getAddress().getPort();
    shards =
        counts.start(
            Shards.of(incumbent, "pages")
                .count(16)
                .address(address)
                .fencedBy(database.fence())
                .rebalanceDelay(rebalanceDelay));
    server.createContext("/", this::handle);
    server.setExecutor(threads);
    server.start();
  }

  /** It keeps {@code views.db} in the current directory. */
  public static void main(String[] args) throws Exception {
    SQLiteDataSource file = new SQLiteDataSource();
    file.setUrl("jdbc:sqlite:views.db?journal_mode=WAL&busy_timeout=5000");
    PageViews replica = new PageViews(file, Duration.ofSeconds(10));
    Runtime.getRuntime().addShutdownHook(new Thread(replica::close));
    System.out.println(
        "process " + ProcessHandle.current().pid() + " listens on " + replica.address);
  }

  private void handle(HttpExchange request) throws IOException {
    byte[] body = request.getRequestBody().readNBytes(MAX_PAGE_BYTES + 1);
    String page = new String(body, UTF_8);
    Reply reply;
    try {
      if (body.length > MAX_PAGE_BYTES) {
        reply = new Reply(413, "the name is too long\n");
      } else if (request.getRequestHeaders().containsKey(FORWARDED)) {
        reply = count(page).orElse(new Reply(MISDIRECTED, "not the owner\n"));
      } else {
        reply = route(page, System.nanoTime() + TIMEOUT.toNanos());
      }
    } catch (Exception e) {
      System.out.println("failed: " + e);
      reply = new Reply(502, "not confirmed\n");
    }
    try (request) {
      byte[] bytes = reply.body().getBytes(UTF_8);
      request.sendResponseHeaders(reply.status(), bytes.length);
      request.getResponseBody().write(bytes);
    }
  }

  // docs begin
  private Reply route(String page, long deadline) throws Exception {
    int shard = shards.shardOf(page);
    Optional<ShardOwner> owner = shards.awaitOwner(shard, until(deadline));
    while (owner.isPresent() && !until(deadline).isZero()) {
      Optional<Reply> reply = send(owner.get(), page, deadline); // empty if it refused
      if (reply.isPresent()) {
        return reply.get();
      }
      owner = shards.awaitOwner(shard, owner.get(), Duration.ofSeconds(1));
      if (owner.isEmpty()) { // the same replica may get the shard again
        owner = shards.awaitOwner(shard, until(deadline));
      }
    }
    return new Reply(503, "no owner\n");
  }

  // docs end

  /** Empty only if the view was certainly not counted, so that a retry cannot count it twice. */
  private Optional<Reply> send(ShardOwner owner, String page, long deadline) throws Exception {
    if (owner.address().equals(address)) {
      return count(page);
    }
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(owner.address()))
            .header(FORWARDED, "true")
            .timeout(until(deadline).plusMillis(1))
            .POST(HttpRequest.BodyPublishers.ofString(page))
            .build();
    try {
      HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
      return Optional.of(new Reply(response.statusCode(), response.body()))
          .filter(it -> it.status() != MISDIRECTED);
    } catch (ConnectException e) {
      return Optional.empty();
    }
  }

  private Optional<Reply> count(String page) throws Exception {
    try {
      long views = shards.call(shards.shardOf(page), () -> counts.add(page));
      return Optional.of(new Reply(200, views + " views, counted by " + address + "\n"));
    } catch (NotOwnerException e) {
      return Optional.empty();
    }
  }

  private static Duration until(long deadlineNanos) {
    return Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime()));
  }

  /** It answers until its shards have moved, and the other replicas have noticed. */
  @Override
  public void close() {
    shards.drain().toCompletableFuture().join();
    server.stop(1);
    threads.shutdown();
    shards.close();
    incumbent.close();
    claims.close();
  }

  private record Reply(int status, String body) {}
}

package dev.incumbent.lab.bench.shards;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.shards.NotOwnerException;
import dev.incumbent.shards.Shard;
import dev.incumbent.shards.ShardOwner;
import dev.incumbent.shards.Shards;
import dev.incumbent.spi.ClientConfig;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;

/**
 * A replica of {@link RoutedBenchmark}, built like the example {@code routed}. It caches one
 * counter per shard. {@code POST /SHARD} increments and stores it on the owner, and returns the
 * owner's address and the new value.
 *
 * <p>Reads the database's URL from stdin, joins at the next line, and drains and exits at the
 * third. Prints its address, {@code joined}, and each shard that it opens or closes.
 */
public final class RoutedBenchMember {
  static final int SHARDS = 64;
  static final Duration TTL = Duration.ofSeconds(5);
  static final Duration REBALANCE_DELAY = Duration.ofSeconds(15);
  static final Duration TIMEOUT = Duration.ofSeconds(15);

  private static final int MISDIRECTED = 421;

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Map<Integer, Counter> counters = new ConcurrentHashMap<>();
  private final FencedDataSource database;
  private final String address;

  private record Reply(int status, String body) {}

  private RoutedBenchMember(FencedDataSource database, String address) {
    this.database = database;
    this.address = address;
  }

  public static void main(String[] args) throws Exception {
    // Otherwise a reply's body waits for the delayed acknowledgement of its header.
    System.setProperty("sun.net.httpserver.nodelay", "true");
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(Objects.requireNonNull(input.readLine(), "URL"));
    FencedDataSource database = FencedDataSource.of(pool);
    database.create();
    var _ = database.reserveClaimConnections();
    Incumbent incumbent = Incumbent.connect(pool, ClientConfig.ofThisProcess().withTtl(TTL));
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1_000);
    var member =
        new RoutedBenchMember(database, "http://127.0.0.1:" + server.getAddress().getPort());
    System.out.println("address " + member.address);
    if (input.readLine() != null) {
      Shards shards = member.join(incumbent);
      server.createContext("/", request -> member.handle(shards, request));
      server.setExecutor(Executors.newCachedThreadPool());
      server.start();
      System.out.println("joined");
      input.readLine();
      shards.drain().toCompletableFuture().join();
      server.stop(1);
      shards.close();
    }
    incumbent.close();
    System.exit(0);
  }

  private Shards join(Incumbent incumbent) {
    return Shards.of(incumbent, "routed")
        .count(SHARDS)
        .address(address)
        .fencedBy(database.fence())
        .rebalanceDelay(REBALANCE_DELAY)
        .onOpen(this::open)
        .onClose(this::close)
        .start();
  }

  private void open(Shard shard) {
    counters.put(shard.number(), new Counter(shard.number()));
    System.out.println("opened " + shard.number());
  }

  private void close(Shard shard) {
    counters.remove(shard.number());
    System.out.println("closed " + shard.number());
  }

  private final class Counter {
    private final int shard;
    private boolean isCurrent;
    private long value;

    Counter(int shard) {
      this.shard = shard;
    }

    synchronized long increment() throws SQLException {
      try (Connection connection = database.getConnection();
          Statement statement = connection.createStatement()) {
        if (!isCurrent) {
          try (ResultSet row =
              statement.executeQuery("SELECT n FROM counter WHERE shard = " + shard)) {
            row.next();
            value = row.getLong(1);
          }
        }
        isCurrent = false;
        String update = "UPDATE counter SET n = n + 1 WHERE shard = %s AND n = %s";
        if (statement.executeUpdate(update.formatted(shard, value)) != 1) {
          throw new SQLException("The cached counter was outdated.");
        }
        isCurrent = true;
        return ++value;
      }
    }
  }

  private void handle(Shards shards, HttpExchange request) throws IOException {
    Reply reply;
    try {
      int shard = Integer.parseInt(request.getRequestURI().getPath().substring(1));
      reply =
          request.getRequestURI().getQuery() == null
              ? route(shards, shard)
              : increment(shards, shard);
    } catch (Exception e) {
      reply = new Reply(502, e.toString());
    }
    try (request) {
      byte[] body = reply.body().getBytes(UTF_8);
      request.sendResponseHeaders(reply.status(), body.length);
      request.getResponseBody().write(body);
    }
  }

  private Reply route(Shards shards, int shard) throws Exception {
    long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
    Optional<ShardOwner> owner = shards.awaitOwner(shard, TIMEOUT);
    while (owner.isPresent() && !until(deadlineNanos).isZero()) {
      String to = owner.get().address();
      Reply reply = to.equals(address) ? increment(shards, shard) : forward(to, shard);
      if (reply.status() != MISDIRECTED) {
        return reply;
      }
      owner = shards.awaitOwner(shard, owner.get(), Duration.ofSeconds(1));
      if (owner.isEmpty()) {
        owner = shards.awaitOwner(shard, until(deadlineNanos));
      }
    }
    return new Reply(503, "no owner");
  }

  private Reply forward(String to, int shard) throws IOException, InterruptedException {
    try {
      var response =
          client.send(post(to + "/" + shard + "?forwarded"), HttpResponse.BodyHandlers.ofString());
      return new Reply(response.statusCode(), response.body());
    } catch (ConnectException _) {
      return new Reply(MISDIRECTED, "not listening");
    }
  }

  static HttpRequest post(String uri) {
    return HttpRequest.newBuilder(URI.create(uri))
        .timeout(TIMEOUT)
        .POST(HttpRequest.BodyPublishers.noBody())
        .build();
  }

  private Reply increment(Shards shards, int shard) throws Exception {
    try {
      long value =
          shards.call(shard, () -> Objects.requireNonNull(counters.get(shard)).increment());
      return new Reply(200, address + " " + value);
    } catch (NotOwnerException _) {
      return new Reply(MISDIRECTED, "not the owner");
    }
  }

  private static Duration until(long deadlineNanos) {
    return Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime()));
  }
}

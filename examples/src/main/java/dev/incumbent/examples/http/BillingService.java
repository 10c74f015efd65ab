package dev.incumbent.examples.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.http.ClaimEndpoint;
import dev.incumbent.fence.http.FencingHeader;
import dev.incumbent.fence.http.FencingResponse;
import dev.incumbent.fence.jdbc.FencedWriter;
import dev.incumbent.fence.jdbc.JdbcFence;
import dev.incumbent.fencing.WriterIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.concurrent.Executors;
import javax.sql.DataSource;
import org.sqlite.SQLiteDataSource;

/**
 * Records charges in {@code billing.db}, and rejects those of a former leader. It takes no part in
 * the election. Argument: the port. {@code $BILLING_SECRET} is the secret that callers must
 * present. First create the fence and the secret:
 *
 * <pre>
 * incumbent fence create --url jdbc:sqlite:billing.db --scope charges --election orders \
 *   --coordinator jdbc:sqlite:elections.db
 * export BILLING_SECRET=$(openssl rand -hex 16)
 * </pre>
 */
public final class BillingService {
  private static final int MAX_BODY_BYTES = 1_024;

  private final JdbcFence fence;
  private final ClaimEndpoint claims;
  private final byte[] authorization;

  private BillingService(DataSource database, String secret) {
    fence = JdbcFence.of(database, "charges", "charges");
    claims = ClaimEndpoint.of(fence);
    authorization = ("Bearer " + secret).getBytes(UTF_8);
  }

  public static void main(String[] args) throws IOException, SQLException {
    String secret = System.getenv().getOrDefault("BILLING_SECRET", "");
    if (args.length != 1 || !args[0].matches("\\d{1,5}") || secret.isEmpty()) {
      System.err.println("usage: BILLING_SECRET=… BillingService PORT");
      System.exit(2);
    }
    SQLiteDataSource database = new SQLiteDataSource();
    database.setUrl("jdbc:sqlite:billing.db");
    try (Connection connection = database.getConnection();
        Statement sql = connection.createStatement()) {
      sql.execute("CREATE TABLE IF NOT EXISTS charge (order_id TEXT PRIMARY KEY, token INTEGER)");
    }
    HttpServer server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0])), 0);
    server.createContext("/", new BillingService(database, secret)::serve);
    server.setExecutor(Executors.newFixedThreadPool(4));
    server.start();
    System.out.println("listening on port " + server.getAddress().getPort());
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      FencingResponse response = route(exchange);
      byte[] body = response.body().getBytes(UTF_8);
      response.headers().forEach(exchange.getResponseHeaders()::set);
      exchange.sendResponseHeaders(response.status(), body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private FencingResponse route(HttpExchange exchange) throws IOException {
    // Without this check, anyone could claim a huge token and block every leader.
    String presented = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
    if (!MessageDigest.isEqual(authorization, presented.getBytes(UTF_8))) {
      return new FencingResponse(401, Map.of("WWW-Authenticate", "Bearer"), "");
    }
    String header = exchange.getRequestHeaders().getFirst(FencingHeader.NAME);
    String path = exchange.getRequestURI().getPath();
    if (path.equals("/fence")) {
      return claims.handle(exchange.getRequestMethod(), header);
    }
    if (!path.equals("/charges") || !exchange.getRequestMethod().equals("POST")) {
      return status(404);
    }
    byte[] order = exchange.getRequestBody().readNBytes(MAX_BODY_BYTES + 1);
    if (order.length > MAX_BODY_BYTES) {
      return status(413);
    }
    try {
      charge(FencingHeader.parse(header), new String(order, UTF_8));
      return status(204);
    } catch (IncumbentException e) {
      return FencingResponse.of(e);
    } catch (SQLException e) {
      System.err.println("the charge failed: " + e.getMessage());
      return status(500);
    }
  }

  /** The token check and the insert are one transaction. A repeated order is charged once. */
  private void charge(WriterIdentity caller, String order) throws SQLException {
    fence.transaction(
        FencedWriter.from(caller),
        connection -> {
          try (PreparedStatement insert =
              connection.prepareStatement("INSERT OR IGNORE INTO charge VALUES (?, ?)")) {
            insert.setString(1, order);
            insert.setLong(2, caller.token().value());
            return insert.executeUpdate();
          }
        });
  }

  private static FencingResponse status(int status) {
    return new FencingResponse(status, Map.of(), "");
  }
}

package dev.incumbent.examples.latch;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.spi.ClientConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import javax.sql.DataSource;
import org.sqlite.SQLiteDataSource;

/** Every replica accepts a POST with a name, and the leader books a ticket for it. */
public final class Tickets {
  private static final String FORWARDED = "Forwarded-To-Leader";
  private static final int MAX_BODY_BYTES = 1024;
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final HttpClient client = HttpClient.newHttpClient();
  private final LeaderRole role;
  private final DataSource database;
  private final String address;

  private Tickets(LeaderRole role, DataSource database, String address) {
    this.role = role;
    this.database = database;
    this.address = address;
  }

  /** Argument: the coordinator's URI. It keeps {@code tickets.db} in the current directory. */
  public static void main(String[] args) throws Exception {
    SQLiteDataSource file = new SQLiteDataSource();
    file.setUrl("jdbc:sqlite:tickets.db");
    FencedDataSource database = FencedDataSource.of(file);
    database.create();
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE TABLE IF NOT EXISTS ticket (customer TEXT)");
    }
    HttpServer server = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    String address = "http://127.0.0.1:" + server.getAddress().getPort();

    ClientConfig config = ClientConfig.ofThisProcess().withTtl(Duration.ofSeconds(10));
    Incumbent incumbent = Incumbent.connect(args[0], config);
    Runtime.getRuntime().addShutdownHook(new Thread(incumbent::close));
    LeadOptions fenced = LeadOptions.defaults().fencedBy(database.fence());
    LeaderRole role = new LeaderRole(incumbent, "tickets", address, fenced);

    server.createContext("/", new Tickets(role, database, address)::handle);
    server.setExecutor(Executors.newFixedThreadPool(16));
    server.start();
    System.out.println("process " + ProcessHandle.current().pid() + " listens on " + address);
    role.start(() -> System.out.println("is leader"), () -> System.out.println("not leader"));
  }

  private void handle(HttpExchange request) throws IOException {
    Reply reply;
    try {
      reply = role.call(() -> book(request), () -> forward(request));
    } catch (Exception e) {
      System.out.println("failed: " + e);
      reply = new Reply(503, "not confirmed\n");
    }
    try (request) {
      request.sendResponseHeaders(reply.status(), 0);
      request.getResponseBody().write(reply.body().getBytes(UTF_8));
    }
  }

  private Reply book(HttpExchange request) throws IOException, SQLException {
    System.out.println("booking " + request.getRequestURI());
    String customer = body(request);
    try (Connection connection = database.getConnection();
        PreparedStatement insert = connection.prepareStatement("INSERT INTO ticket VALUES (?)")) {
      insert.setString(1, customer);
      insert.executeUpdate(); // rejected if this replica has been replaced
    }
    return new Reply(200, "booked by " + address + "\n");
  }

  /** Forwards only once, because the address can be outdated, or this replica's own. */
  private Reply forward(HttpExchange request) throws Exception {
    boolean wasForwarded = request.getRequestHeaders().containsKey(FORWARDED);
    Optional<String> leader = wasForwarded ? Optional.empty() : role.leaderAddress();
    if (leader.isEmpty()) {
      return new Reply(503, "no leader\n");
    }
    HttpRequest copy =
        HttpRequest.newBuilder(URI.create(leader.get()))
            .header(FORWARDED, "true")
            .timeout(Duration.ofSeconds(5))
            .POST(HttpRequest.BodyPublishers.ofString(body(request)))
            .build();
    HttpResponse<String> response = client.send(copy, HttpResponse.BodyHandlers.ofString());
    return new Reply(response.statusCode(), response.body());
  }

  private static String body(HttpExchange request) throws IOException {
    return new String(request.getRequestBody().readNBytes(MAX_BODY_BYTES), UTF_8);
  }

  private record Reply(int status, String body) {}
}

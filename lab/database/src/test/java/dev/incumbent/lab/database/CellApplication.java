package dev.incumbent.lab.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.p6spy.engine.spy.P6DataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.JdbcFence;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.lab.database.Cell.Driver;
import dev.incumbent.lab.database.Cell.Wrapper;
import dev.incumbent.lab.harness.StdinCommands;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcUtils;

/**
 * The process of one cell: a leader whose elections, claims and writes share one pool. It takes
 * commands on stdin, and answers each with a line that starts with {@link #ANSWER}.
 */
final class CellApplication {
  static final String ANSWER = "answer: ";
  static final String OK = "ok";

  private static final String ELECTION = "relay";
  private static final Duration PERIOD = Duration.ofMillis(500);

  /** Stops the leader inside a transaction, after its write. */
  private record Hold(CompletableFuture<Leadership> reached, CompletableFuture<Void> released) {}

  private final Cell cell;
  private final DataSource pool;
  private final FencedDataSource database;
  private final AtomicLong commits = new AtomicLong();
  private Incumbent incumbent;
  private volatile Hold hold;

  private CellApplication(Cell cell, int port) throws SQLException {
    this.cell = cell;
    DataSource plain = cell.pool().open(cell.url(port), cell.driverClass());
    pool = cell.wrapper() == Wrapper.P6SPY_DATA_SOURCE ? new P6DataSource(plain) : plain;
    database = FencedDataSource.of(pool);
  }

  public static void main(String[] arguments) throws Exception {
    var application = new CellApplication(Cell.named(arguments[0]), Integer.parseInt(arguments[1]));
    StdinCommands.read(command -> application.answer(command[0]));
    Runtime.getRuntime().halt(0);
  }

  private void answer(String command) {
    System.out.println(Instant.now() + " command: " + command);
    try {
      execute(command);
      System.out.println(ANSWER + OK);
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      System.out.println(ANSWER + e.toString().replaceAll("\\s+", " "));
    }
  }

  private void execute(String command) throws Exception {
    switch (command) {
      case "start" -> start();
      case "hold" -> {
        hold = new Hold(new CompletableFuture<>(), new CompletableFuture<>());
        Await.answer(hold.reached());
      }
      case "release" -> hold.released().complete(null);
      case "supersede" -> supersede(Await.answer(hold.reached()));
      case "resume" -> awaitWork();
      case "borrow" -> borrow(Pool.SIZE - keptForElections());
      case "close" -> {
        incumbent.close();
        borrow(Pool.SIZE);
      }
      default -> throw StdinCommands.unknown(command);
    }
  }

  private void start() throws SQLException {
    JdbcTemplate jdbc = new JdbcTemplate(pool);
    String cipher =
        cell.driver() == Driver.POSTGRESQL
            ? "SELECT 1, COALESCE(cipher, '') FROM pg_stat_ssl WHERE pid = pg_backend_pid()"
            : "SHOW SESSION STATUS LIKE 'Ssl_cipher'";
    boolean encrypted = jdbc.queryForObject(cipher, (row, number) -> !row.getString(2).isEmpty());
    assertThat(encrypted).as("the connection uses TLS").isEqualTo(cell.tls());
    jdbc.execute("CREATE TABLE entry (token BIGINT)");
    database.create();
    incumbent = Incumbent.connect(pool);
    incumbent.lead(
        ELECTION, LeadOptions.defaults().fencedBy(database.fence()).fastFailover(), this::work);
  }

  /** The first of two commits may have been on its way already. */
  private void awaitWork() {
    long before = commits.get();
    Await.until("the work resumes", () -> commits.get() >= before + 2);
  }

  private void work(Leadership leadership) throws InterruptedException {
    while (!leadership.stopSignal().await(PERIOD)) {
      try (Connection connection = database.getConnection()) {
        connection.setAutoCommit(false);
        try {
          insert(connection, leadership.token().value());
          Hold current = hold;
          if (current != null && current.reached().complete(leadership)) {
            current.released().join();
          }
          connection.commit();
          commits.incrementAndGet();
        } catch (SQLException | RuntimeException e) {
          System.out.println(Instant.now() + " the write failed: " + e);
          connection.rollback();
        }
      } catch (SQLException | RuntimeException e) {
        System.out.println(Instant.now() + " the connection failed: " + e);
      }
    }
  }

  /** A successor claims the fence while the leader, whose lease is valid, is in a transaction. */
  private void supersede(Leadership stale) throws Exception {
    long token = stale.token().value();
    int committed = count(token);
    JdbcFence.of(pool, ELECTION, database.fence().name())
        .claim(
            new Claim(
                stale.space(), new FencingToken(token + 1), new GrantId(1, 1), stale::remaining));

    assertThatThrownBy(
            () ->
                CurrentLeadership.call(
                    stale,
                    () -> new JdbcTemplate(database).update("INSERT INTO entry VALUES (?)", token)))
        .isInstanceOf(StaleTokenException.class);
    hold.released().complete(null);
    awaitWork();
    assertThat(count(token)).as("the stale leader's rows").isEqualTo(committed);
  }

  private int count(long token) {
    return new JdbcTemplate(pool)
        .queryForObject("SELECT COUNT(*) FROM entry WHERE token = ?", Integer.class, token);
  }

  /** As the manual states. Only HikariCP lends a connection for fast failover. */
  private int keptForElections() {
    return cell.driver() == Driver.POSTGRESQL || cell.pool() == Pool.HIKARI ? 3 : 2;
  }

  /** Holds this many connections together, as the application's requests, and writes on each. */
  private void borrow(int count) throws SQLException {
    List<Connection> borrowed = new ArrayList<>();
    try {
      while (borrowed.size() < count) {
        Connection connection = pool.getConnection();
        borrowed.add(connection);
        assertThat(connection.getAutoCommit()).as("autocommit").isTrue();
        insert(connection, 0);
      }
    } finally {
      System.out.println("borrowed " + borrowed.size() + " of " + count);
      borrowed.forEach(JdbcUtils::closeConnection);
    }
  }

  /** Has no query timeout, because the driver would send {@code KILL} for it. */
  private static void insert(Connection connection, long token) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.executeUpdate("INSERT INTO entry VALUES (" + token + ")");
    }
  }
}

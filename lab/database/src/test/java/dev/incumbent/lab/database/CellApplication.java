package dev.incumbent.lab.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import dev.incumbent.spi.ClientConfig;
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
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * The application of one cell: a leader whose elections, claims and writes share one pool. It is
 * public, and takes its commands as text, because Agroal 2's cells have their own class loader.
 */
public final class CellApplication implements ThrowingConsumer<String> {
  private static final String ELECTION = "relay";

  /** Longer than the default, so that a busy machine ends no leadership. */
  private static final Duration TTL = Duration.ofSeconds(15);

  private static final Duration PERIOD = Duration.ofSeconds(1);

  /** With {@code -Dremedies=false}, the cells that need one show it by failing. */
  private static final boolean WITH_REMEDIES = !"false".equals(System.getProperty("remedies"));

  /** Stops the leader inside a transaction, after its write. */
  private record Hold(CompletableFuture<Leadership> reached, CompletableFuture<Void> released) {}

  private final Cell cell;
  private final int port;
  private final AtomicLong commits = new AtomicLong();
  private volatile DataSource plain;
  private volatile DataSource pool;
  private volatile FencedDataSource database;
  private volatile Incumbent incumbent;
  private volatile Hold hold;

  public CellApplication(String name, int port) {
    this.cell = Cell.named(name);
    this.port = port;
  }

  @Override
  public void accept(String command) throws Exception {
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
      case "stop" -> stop();
      default -> throw new IllegalArgumentException("unknown command " + command);
    }
  }

  private void start() throws SQLException {
    plain = cell.pool().open(cell.url(port), cell.driverClass(), WITH_REMEDIES);
    pool = cell.wrap(plain);
    database = FencedDataSource.of(pool);
    JdbcTemplate jdbc = new JdbcTemplate(pool);
    String cipher =
        cell.driver() == Driver.POSTGRESQL
            ? "SELECT 1, COALESCE(cipher, '') FROM pg_stat_ssl WHERE pid = pg_backend_pid()"
            : "SHOW SESSION STATUS LIKE 'Ssl_cipher'";
    boolean encrypted = jdbc.queryForObject(cipher, (row, _) -> !row.getString(2).isEmpty());
    assertThat(encrypted).as("the connection uses TLS").isEqualTo(cell.tls());
    jdbc.execute("CREATE TABLE entry (token BIGINT)");
    database.create();
    incumbent = Incumbent.connect(pool, ClientConfig.of(cell.name()).withTtl(TTL));
    incumbent.lead(
        ELECTION, LeadOptions.defaults().fencedBy(database.fence()).fastFailover(), this::work);
  }

  /** The first of two commits may have been on its way already. */
  private void awaitWork() {
    long before = commits.get();
    Await.until("the work resumes", () -> commits.get() >= before + 2);
  }

  private void work(Leadership leadership) throws InterruptedException {
    var transactions = new TransactionTemplate(new DataSourceTransactionManager(database));
    while (!leadership.stopSignal().await(PERIOD)) {
      try {
        transactions.executeWithoutResult(_ -> writeAndHold(leadership));
        commits.incrementAndGet();
      } catch (StaleTokenException e) {
        throw e;
      } catch (RuntimeException e) {
        System.out.println(
            Instant.now()
                + " "
                + cell.name()
                + " could not write: "
                + e
                + ", from "
                + e.getCause());
      }
    }
  }

  private void writeAndHold(Leadership leadership) {
    write(leadership);
    Hold current = hold;
    if (current != null && current.reached().complete(leadership)) {
      current.released().join();
    }
  }

  private int write(Leadership leadership) {
    return new JdbcTemplate(database)
        .update("INSERT INTO entry VALUES (?)", leadership.token().value());
  }

  private void stop() throws Exception {
    if (hold != null) {
      hold.released().complete(null);
    }
    if (incumbent != null) {
      incumbent.close();
    }
    Pool.close(plain);
  }

  /** A successor claims the fence while the leader, whose lease is valid, is in a transaction. */
  private void supersede(Leadership stale) throws Exception {
    long token = stale.token().value();
    int committed = count(token);
    JdbcFence.of(pool, ELECTION, database.fence().name())
        .claim(
            new Claim(
                stale.space(), new FencingToken(token + 1), new GrantId(1, 1), stale::remaining));

    assertThatThrownBy(() -> CurrentLeadership.call(stale, () -> write(stale)))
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
        insert(connection);
      }
    } catch (SQLException e) {
      throw new SQLException("after borrowing " + borrowed.size() + " of " + count + ": " + e, e);
    } finally {
      borrowed.forEach(JdbcUtils::closeConnection);
    }
  }

  /** Has no query timeout, because the driver would send {@code KILL} for it. */
  private static void insert(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.executeUpdate("INSERT INTO entry VALUES (0)");
    }
  }
}

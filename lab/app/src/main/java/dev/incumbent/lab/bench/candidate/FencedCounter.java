package dev.incumbent.lab.bench.candidate;

import dev.incumbent.cli.fence.FenceMoveCommand.ClusterId;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.DriverDataSource;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.JdbcFence;
import dev.incumbent.fence.jdbc.JdbcFenceConfig;
import dev.incumbent.fence.jdbc.TableProtection;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.TokenSpace;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * A counter in a database, which small transactions increment with and without a fence. It measures
 * the fence's cost, and for comparison the minimum cost of one more statement.
 *
 * <p>Not thread-safe.
 */
public final class FencedCounter {
  private static final String TABLE =
      "CREATE TABLE counter (id integer PRIMARY KEY, value bigint NOT NULL)";
  private static final String INCREMENT = "UPDATE counter SET value = value + 1 WHERE id = 1";
  private static final String INCREMENT_PROTECTED =
      "UPDATE protected_counter SET value = value + 1 WHERE id = 1";
  private static final String TOTAL =
      "SELECT counter.value + protected_counter.value FROM counter, protected_counter";
  private static final String EMPTY_STATEMENT = "SELECT 1";
  private static final String SCOPE = "counter";

  /** The number of consecutive transactions of one kind. */
  private static final int BATCH = 20;

  private final SingleConnectionDataSource sharedConnection;
  private final DriverDataSource newConnections;
  private final JdbcFence fence;
  private final FencedReads reads;

  /**
   * The mean time of each kind of transaction.
   *
   * @param plainNanos without the fence
   * @param emptyNanos with an empty statement in place of the fence
   * @param protectedNanos with the fence, on a protected table
   */
  public record Times(long plainNanos, long fencedNanos, long emptyNanos, long protectedNanos) {
    private Times plus(Times other) {
      return new Times(
          plainNanos + other.plainNanos,
          fencedNanos + other.fencedNanos,
          emptyNanos + other.emptyNanos,
          protectedNanos + other.protectedNanos);
    }
  }

  /** Does not connect yet. */
  public FencedCounter(String url, String user) {
    this.sharedConnection = new SingleConnectionDataSource(url, user, "");
    this.newConnections = new DriverDataSource(url, user, "");
    JdbcFenceConfig.Builder config = JdbcFenceConfig.of(sharedConnection, SCOPE, "database");
    this.fence = JdbcFence.of(config.claimsThrough(newConnections).build());
    this.reads = new FencedReads(newConnections);
  }

  FencedReads reads() {
    return reads;
  }

  public boolean acceptsConnections() {
    try (Connection connection = newConnections.getConnection()) {
      return connection.isValid(1);
    } catch (SQLException _) {
      return false;
    }
  }

  /** Whether the coordinator has reported its cluster id, which {@link #create} needs. */
  public static boolean hasClusterId(Coordinator coordinator) {
    return ClusterId.find(coordinator).isPresent();
  }

  /** Creates the counter at 0, and an unclaimed fence for the tokens of that election. */
  public void create(Coordinator coordinator, ElectionName election) {
    try (Connection connection = newConnections.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(TABLE);
      statement.execute("INSERT INTO counter VALUES (1, 0)");
      statement.execute("CREATE TABLE protected_counter (LIKE counter INCLUDING ALL)");
      statement.execute("INSERT INTO protected_counter TABLE counter");
      FencedDataSource.of(newConnections).create();
      statement.execute(TableProtection.of("protected_counter").scope(SCOPE).sql());
      String cluster = ClusterId.find(coordinator).orElseThrow();
      if (!fence.createScope(new TokenSpace(cluster, election))) {
        throw new IllegalStateException("scope '" + SCOPE + "' was there already");
      }
    } catch (SQLException e) {
      throw new IllegalStateException("cannot make the counter and its fence", e);
    }
  }

  /** The fence, which a leader must claim before it calls {@link #compare}. */
  public Fence fence() {
    return fence;
  }

  /**
   * Runs batches of each kind of transaction until the time is up: unfenced, fenced, with an empty
   * statement, and fenced on a protected table.
   *
   * @throws IllegalStateException if a statement fails, or the counter does not match the number of
   *     transactions
   */
  public Times compare(Leadership leadership, long millis) {
    try {
      long end = System.nanoTime() + millis * 1_000_000;
      long valueBefore = value();
      long transactions = 0;
      Times sum = new Times(0, 0, 0, 0);
      do {
        sum = sum.plus(timeBatches(leadership));
        transactions += BATCH;
      } while (System.nanoTime() < end);
      requireCounted(value() - valueBefore, 4 * transactions);
      return new Times(
          sum.plainNanos() / transactions,
          sum.fencedNanos() / transactions,
          sum.emptyNanos() / transactions,
          sum.protectedNanos() / transactions);
    } catch (SQLException e) {
      throw new IllegalStateException("the counter cannot be counted up", e);
    }
  }

  private Times timeBatches(Leadership leadership) throws SQLException {
    long startNanos = System.nanoTime();
    runUnfencedBatch(connection -> increment(connection, INCREMENT));
    long plain = System.nanoTime();
    runFencedBatch(leadership, INCREMENT);
    long fenced = System.nanoTime();
    runUnfencedBatch(FencedCounter::selectAndIncrement);
    long empty = System.nanoTime();
    runFencedBatch(leadership, INCREMENT_PROTECTED);
    return new Times(plain - startNanos, fenced - plain, empty - fenced, System.nanoTime() - empty);
  }

  private interface Work {
    int run(Connection connection) throws SQLException;
  }

  private void runUnfencedBatch(Work work) throws SQLException {
    for (int i = 0; i < BATCH; i++) {
      try (Connection connection = sharedConnection.getConnection()) {
        connection.setAutoCommit(false);
        var _ = work.run(connection);
        connection.commit();
        connection.setAutoCommit(true);
      }
    }
  }

  private void runFencedBatch(Leadership leadership, String update) throws SQLException {
    for (int i = 0; i < BATCH; i++) {
      var _ = fence.transaction(leadership, connection -> increment(connection, update));
    }
  }

  private static int selectAndIncrement(Connection connection) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(EMPTY_STATEMENT);
        ResultSet rows = statement.executeQuery()) {
      rows.next();
    }
    return increment(connection, INCREMENT);
  }

  private static int increment(Connection connection, String update) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(update)) {
      return statement.executeUpdate();
    }
  }

  private long value() throws SQLException {
    try (Connection connection = newConnections.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(TOTAL)) {
      rows.next();
      return rows.getLong(1);
    }
  }

  private static void requireCounted(long counted, long expected) {
    if (counted != expected) {
      throw new IllegalStateException(
          "the database counted " + counted + " transactions of " + expected);
    }
  }
}

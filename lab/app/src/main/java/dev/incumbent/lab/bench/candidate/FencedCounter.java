package dev.incumbent.lab.bench.candidate;

import dev.incumbent.cli.fence.FenceMoveCommand.ClusterId;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.DriverDataSource;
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
 * A number in a database that small transactions count up, with a fence and without: what a fence
 * costs, and the least that one more statement does.
 *
 * <p>Threads: for use by one at a time.
 */
public final class FencedCounter {
  private static final String TABLE =
      "CREATE TABLE counter (id integer PRIMARY KEY, value bigint NOT NULL)";
  private static final String COUNT = "UPDATE counter SET value = value + 1 WHERE id = 1";
  private static final String COUNT_PROTECTED =
      "UPDATE protected_counter SET value = value + 1 WHERE id = 1";
  private static final String TOTAL =
      "SELECT counter.value + protected_counter.value FROM counter, protected_counter";
  private static final String NOTHING = "SELECT 1";
  private static final String SCOPE = "counter";

  /** Transactions of one kind, one after the other, before those of the other kind. */
  private static final int BATCH = 20;

  private final KeptConnection connections;
  private final DriverDataSource others;
  private final JdbcFence fence;

  /**
   * What a transaction took, on average.
   *
   * @param plainNanos without the fence
   * @param emptyNanos with a statement in its place that does nothing
   * @param protectedNanos with the fence, on a protected table
   */
  public record Times(long plainNanos, long fencedNanos, long emptyNanos, long protectedNanos) {
    private Times plus(Times more) {
      return new Times(
          plainNanos + more.plainNanos,
          fencedNanos + more.fencedNanos,
          emptyNanos + more.emptyNanos,
          protectedNanos + more.protectedNanos);
    }
  }

  /** Connects to nothing yet. */
  public FencedCounter(String url, String user) {
    this.connections = new KeptConnection(url, user, "");
    this.others = new DriverDataSource(url, user, "");
    JdbcFenceConfig.Builder config = JdbcFenceConfig.of(connections, SCOPE, "database");
    this.fence = JdbcFence.of(config.claimsThrough(others).build());
  }

  /** Whether the database takes connections. */
  public boolean answers() {
    try (Connection connection = others.getConnection()) {
      return connection.isValid(1);
    } catch (SQLException e) {
      return false;
    }
  }

  /** Whether the coordinator has told its cluster's id, which {@link #create} needs. */
  public static boolean knows(Coordinator coordinator) {
    return ClusterId.find(coordinator).isPresent();
  }

  /** Makes the number, 0, and the fence, unclaimed, for the tokens of that election. */
  public void create(Coordinator coordinator, ElectionName election) {
    try (Connection connection = others.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(TABLE);
      statement.execute("INSERT INTO counter VALUES (1, 0)");
      statement.execute("CREATE TABLE protected_counter (LIKE counter INCLUDING ALL)");
      statement.execute("INSERT INTO protected_counter TABLE counter");
      fence.create();
      statement.execute(TableProtection.of("protected_counter").scope(SCOPE).sql());
      String cluster = ClusterId.find(coordinator).orElseThrow();
      if (!fence.createScope(new TokenSpace(cluster, election))) {
        throw new IllegalStateException("scope '" + SCOPE + "' was there already");
      }
    } catch (SQLException e) {
      throw new IllegalStateException("cannot make the counter and its fence", e);
    }
  }

  /** The fence; a leader has claimed it before it counts. */
  public Fence fence() {
    return fence;
  }

  /**
   * Counts in batches until the time is over: without the fence, with it, with an empty statement,
   * and with the fence on a protected table.
   *
   * @throws IllegalStateException if the database did not do what was asked for, or has counted
   *     another number of transactions
   */
  public Times compare(Leadership leadership, long millis) {
    try {
      long end = System.nanoTime() + millis * 1_000_000;
      long valueBefore = value();
      long transactions = 0;
      Times sum = new Times(0, 0, 0, 0);
      do {
        sum = sum.plus(countEachWay(leadership));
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

  private Times countEachWay(Leadership leadership) throws SQLException {
    long begin = System.nanoTime();
    countUnfenced(connection -> count(connection, COUNT));
    long plain = System.nanoTime();
    countFenced(leadership, COUNT);
    long fenced = System.nanoTime();
    countUnfenced(FencedCounter::askAndCount);
    long empty = System.nanoTime();
    countFenced(leadership, COUNT_PROTECTED);
    return new Times(plain - begin, fenced - plain, empty - fenced, System.nanoTime() - empty);
  }

  private interface Work {
    int in(Connection connection) throws SQLException;
  }

  private void countUnfenced(Work work) throws SQLException {
    for (int i = 0; i < BATCH; i++) {
      try (Connection connection = connections.getConnection()) {
        connection.setAutoCommit(false);
        var unused = work.in(connection);
        connection.commit();
        connection.setAutoCommit(true);
      }
    }
  }

  private void countFenced(Leadership leadership, String update) throws SQLException {
    for (int i = 0; i < BATCH; i++) {
      var unused = fence.transaction(leadership, connection -> count(connection, update));
    }
  }

  private static int askAndCount(Connection connection) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(NOTHING);
        ResultSet rows = statement.executeQuery()) {
      rows.next();
    }
    return count(connection, COUNT);
  }

  private static int count(Connection connection, String update) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(update)) {
      return statement.executeUpdate();
    }
  }

  private long value() throws SQLException {
    try (Connection connection = others.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(TOTAL)) {
      rows.next();
      return rows.getLong(1);
    }
  }

  private static void requireCounted(long counted, long wanted) {
    if (counted != wanted) {
      throw new IllegalStateException(
          "the database counted " + counted + " transactions of " + wanted);
    }
  }
}

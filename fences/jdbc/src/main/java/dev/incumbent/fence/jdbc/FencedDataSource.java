package dev.incumbent.fence.jdbc;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.spi.Counters;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The application's data source, with a fence before each transaction of a leader's: whatever
 * writes through it (JdbcTemplate, JPA, jOOQ, {@code @Transactional}) stays as it is.
 *
 * <pre>{@code
 * FencedDataSource dataSource = FencedDataSource.of(pool);          // instead of the pool, everywhere
 * dataSource.create();                                              // once, or by the migration
 * CampaignConfig.of(election, candidate).fencedBy(dataSource.fence()).build();
 * }</pre>
 *
 * <p>Guarantees: S-3 for each statement that a thread runs while it has a {@link
 * CurrentLeadership}, whenever its connection was taken, and for each statement on a connection
 * that was taken under one. Before the first such statement of a transaction, the fence row of the
 * leadership's election is locked and compared, and the transaction stays fenced until it ends. In
 * autocommit mode each statement is such a transaction. A stale leader gets {@link
 * dev.incumbent.error.StaleTokenException} from the statement or from the commit.
 *
 * <p>NOT guaranteed: anything about another thread's own connections, unless the leadership was
 * wrapped for that thread; about {@link #unfenced} and {@link #withoutFence}; about a driver's
 * object that was unwrapped outside the leadership, or a statement that was unwrapped to its
 * driver's class in autocommit mode; and what {@link JdbcFence} does not.
 *
 * <p>A leader whose candidate did not name this {@link #fence} is refused: {@link
 * dev.incumbent.error.RejectedException}.
 *
 * <p>Threads: safe for use by any thread. A connection is for one thread at a time, as ever.
 */
public final class FencedDataSource implements DataSource {
  /** The connections that a blocked claim needs: one to wait for the row, one to end its holder. */
  public static final int CLAIM_CONNECTIONS = 2;

  private final DataSource application;
  private final String name;
  private final JdbcFence table;
  private final ElectionRows rows;

  private FencedDataSource(Builder builder) {
    this.application = builder.application;
    this.name = builder.name;
    this.table =
        JdbcFence.of(
            new JdbcFenceConfig(
                FenceTable.ANY_SCOPE,
                name,
                application,
                builder.claims,
                builder.counters,
                builder.schema,
                builder.keepIdleTimeout));
    this.rows = new ElectionRows(table);
  }

  /** Puts the fence before the application's data source: around its pool, not below it. */
  public static FencedDataSource of(DataSource application) {
    return builder(application).build();
  }

  /** Starts a configuration. */
  public static Builder builder(DataSource application) {
    return new Builder(application);
  }

  /**
   * Makes the fence's table, and in it the row that lets each election's first claim make its own.
   * Changes nothing that is there. The migration files do the same.
   *
   * <p>Whoever calls this at each start does not hear of a table that was emptied.
   *
   * @throws dev.incumbent.error.OutcomeUnknownException if the database did not say whether it made
   *     them for good: call this again
   */
  public void create() throws SQLException {
    table.create();
    boolean unused = table.createScope(FenceTable.ANY_SPACE);
  }

  /**
   * The fence for the candidates of any election: {@code CampaignConfig.fencedBy}. The first claim
   * of an election binds its row to the coordinator that the token comes from; a claim from another
   * is refused (S-1) until the scope is moved, {@link JdbcFence#move}.
   */
  public Fence fence() {
    return new ClaimedRows(name, table, rows);
  }

  /** See {@link JdbcFence#findEvictionProblem}. */
  public Optional<String> findEvictionProblem() throws SQLException {
    return table.findEvictionProblem();
  }

  /**
   * Takes {@value #CLAIM_CONNECTIONS} connections from the claims' data source and keeps them for
   * the claims of all elections, so that a claim does not queue behind the application's traffic.
   * The pool must have that many to spare. Close the reservation before the pool.
   *
   * @throws IllegalStateException if a reservation is already open
   */
  public ClaimReservation reserveClaimConnections() throws SQLException {
    return table.reserveClaimConnections();
  }

  /**
   * Runs {@code work} on the calling thread without fencing its statements, on every fenced data
   * source. Use it for statements that cannot run inside a transaction, such as {@code VACUUM} or a
   * procedure that commits.
   *
   * <p>NOT guaranteed: S-3. A stale leader's statements take effect.
   *
   * <p>Still fenced: a transaction that is fenced already, nested work under another leadership,
   * and work that is wrapped for other threads.
   *
   * @throws Exception whatever the work throws
   */
  public static <T extends @Nullable Object> T withoutFence(Callable<T> work) throws Exception {
    return FenceOptOut.call(true, work);
  }

  /**
   * Runs {@code work} with fencing, even inside {@link #withoutFence}.
   *
   * @throws Exception whatever the work throws
   */
  public static <T extends @Nullable Object> T withFence(Callable<T> work) throws Exception {
    return FenceOptOut.call(false, work);
  }

  /** The application's own data source, for what needs no fence. */
  public DataSource unfenced() {
    return application;
  }

  @Override
  public Connection getConnection() throws SQLException {
    return FencedConnection.around(application.getConnection(), rows);
  }

  @Override
  public Connection getConnection(String username, String password) throws SQLException {
    return FencedConnection.around(application.getConnection(username, password), rows);
  }

  @Override
  public PrintWriter getLogWriter() throws SQLException {
    return application.getLogWriter();
  }

  @Override
  public void setLogWriter(PrintWriter out) throws SQLException {
    application.setLogWriter(out);
  }

  @Override
  public void setLoginTimeout(int seconds) throws SQLException {
    application.setLoginTimeout(seconds);
  }

  @Override
  public int getLoginTimeout() throws SQLException {
    return application.getLoginTimeout();
  }

  @Override
  public Logger getParentLogger() throws SQLFeatureNotSupportedException {
    return application.getParentLogger();
  }

  /** Leads to the pool itself, as tools that measure it expect. */
  @Override
  public <T> T unwrap(Class<T> type) throws SQLException {
    if (type.isInstance(this)) {
      return type.cast(this);
    }
    return type.isInstance(application) ? type.cast(application) : application.unwrap(type);
  }

  @Override
  public boolean isWrapperFor(Class<?> type) throws SQLException {
    return type.isInstance(this) || type.isInstance(application) || application.isWrapperFor(type);
  }

  @Override
  public String toString() {
    return "fenced " + application;
  }

  /** What a new leader claims: the rows of its election. */
  private record ClaimedRows(String name, JdbcFence table, ElectionRows rows) implements Fence {
    @Override
    public void claim(Claim claim) throws InterruptedException {
      rows.claim(claim);
    }

    @Override
    public void rehearse() throws Exception {
      table.rehearse();
    }

    @Override
    public boolean isInTransaction() {
      return rows.transactions().anyOpen();
    }
  }

  /** Builds a {@link FencedDataSource}. Not for use by several threads. */
  public static final class Builder {
    private final DataSource application;
    private String name = "database";
    private DataSource claims;
    private Counters counters = JdbcFenceConfig.Uncounted.INSTANCE;
    private Optional<String> schema = Optional.empty();
    private boolean keepIdleTimeout;

    private Builder(DataSource application) {
      this.application = JdbcFenceConfig.unfenced(application);
      this.claims = application;
    }

    /**
     * Names the fence, 1–255 bytes of UTF-8: where a candidate has several, each by another. All
     * replicas, and later versions of them, call it the same. Default: {@code database}.
     */
    public Builder name(String value) {
      name = value;
      return this;
    }

    /**
     * Claims through another data source of the same database: one whose user may end sessions, or
     * whose pool the application cannot empty.
     */
    public Builder claimsThrough(DataSource value) {
      claims = value;
      return this;
    }

    /** See {@link JdbcFenceConfig.Builder#schema}. */
    public Builder schema(String value) {
      schema = Optional.of(value);
      return this;
    }

    /** See {@link JdbcFenceConfig.Builder#keepIdleTimeout}. */
    public Builder keepIdleTimeout(boolean value) {
      keepIdleTimeout = value;
      return this;
    }

    /** Counts there: see {@link JdbcFence} for the names. */
    public Builder counters(Counters value) {
      counters = value;
      return this;
    }

    public FencedDataSource build() {
      return new FencedDataSource(this);
    }
  }
}

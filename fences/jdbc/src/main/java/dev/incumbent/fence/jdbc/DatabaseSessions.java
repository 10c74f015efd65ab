package dev.incumbent.fence.jdbc;

import dev.incumbent.error.Failure;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fence.jdbc.internal.connections.BorrowedConnection;
import dev.incumbent.fence.jdbc.internal.dialects.DialectSource;
import dev.incumbent.fence.jdbc.internal.drivers.PgpoolProbe;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.FencingAction;
import dev.incumbent.fencing.FencingTarget;
import dev.incumbent.fencing.GrantId;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * Terminates the PostgreSQL sessions of a predecessor and waits until they are gone. Use it for
 * work that no {@link JdbcFence} checks.
 *
 * <p>The leader must call {@link #mark} on each connection that it uses. This sets the session's
 * {@code application_name} to {@code incumbent-} followed by the grant id, which is unique to the
 * leadership. Mark pooled connections each time you borrow them; the next leadership overwrites the
 * mark.
 *
 * <p>Not guaranteed: that the predecessor does not open a new session or use an unmarked one. To
 * prevent that, kill its process first or revoke its login. What it has already committed is not
 * undone. Behind a Pgpool-II with {@code failover_on_backend_shutdown}, it terminates nothing, and
 * only waits.
 *
 * <p>Threads: thread-safe. A call blocks until the sessions are gone or the action times out.
 *
 * <p>Errors: {@code SQLException} if the sessions do not end in time, or if the user may not
 * terminate them. That requires membership in the same role or in {@code pg_signal_backend}.
 */
public final class DatabaseSessions implements FencingAction {
  private static final String MARK = "incumbent-";
  private static final long LOOK_MILLIS = 10;
  private static final String END =
      "SELECT %s FROM pg_stat_activity WHERE application_name = ? AND pid <> pg_backend_pid()";

  private final DataSource dataSource;
  private final DialectSource dialects = new DialectSource(Optional.empty());
  private final PgpoolProbe pgpool = new PgpoolProbe();

  private DatabaseSessions(DataSource dataSource) {
    this.dataSource = dataSource;
  }

  /** Creates an action that terminates sessions on this data source's database server. */
  public static DatabaseSessions of(DataSource dataSource) {
    return new DatabaseSessions(dataSource);
  }

  /**
   * Marks a connection as belonging to a leadership. The mark remains until it is overwritten, even
   * after the leadership has ended. Call this between transactions: a mark that is set in a
   * transaction with writes is undone if that transaction rolls back.
   *
   * @throws RejectedException if the database is not PostgreSQL
   */
  public static void mark(Connection connection, GrantId grant) throws SQLException {
    requirePostgres(connection);
    try (Statement statement = connection.createStatement()) {
      statement.execute("SET application_name = '" + MARK + grant + "'");
    }
    if (!connection.getAutoCommit() && !SqlDialect.POSTGRESQL.dialect().hasWritten(connection)) {
      connection.commit();
    }
  }

  @Override
  public String name() {
    return "database sessions";
  }

  @Override
  public void fence(FencingTarget target) throws SQLException, InterruptedException {
    try (BorrowedConnection borrowed = BorrowedConnection.forStatements(dataSource, dialects, 0)) {
      requirePostgres(borrowed.connection());
      boolean onlyWaits = pgpool.forbidsTermination(borrowed.connection());
      String sql = END.formatted(onlyWaits ? "pid" : "pg_terminate_backend(pid)");
      int left = end(borrowed.connection(), sql, target);
      while (left > 0) {
        if (target.remaining().get().toMillis() < 1) {
          throw new SQLException(
              left
                  + " of the predecessor's database sessions have not ended yet"
                  + (onlyWaits ? ", and " + PgpoolProbe.OBSTACLE + ". " + PgpoolProbe.REMEDY : ""));
        }
        Thread.sleep(LOOK_MILLIS);
        left = end(borrowed.connection(), sql, target);
      }
    }
  }

  /** Asks the server to terminate the predecessor's sessions, and returns how many it found. */
  private static int end(Connection connection, String sql, FencingTarget target)
      throws SQLException {
    try (PreparedStatement statement = UnnamedStatements.prepare(connection, sql)) {
      statement.setQueryTimeout((int) Math.max(1, target.remaining().get().toSeconds()));
      statement.setString(1, MARK + target.predecessor().grant());
      int found = 0;
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          found++;
        }
      }
      return found;
    }
  }

  private static void requirePostgres(Connection connection) throws SQLException {
    SqlDialect dialect = SqlDialect.of(connection);
    if (dialect != SqlDialect.POSTGRESQL) {
      throw new RejectedException(
          Failure.rejected(
              "database product",
              dialect.name(),
              "PostgreSQL, because only its sessions can be marked"));
    }
  }
}

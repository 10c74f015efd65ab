package dev.incumbent.fence.jdbc.internal.drivers;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.postgresql.PGConnection;
import org.postgresql.PGStatement;

/**
 * Runs statements without server-side names. The PostgreSQL driver names frequently used statements
 * and every commit and rollback ({@code S_1}). Behind a pooler in transaction mode, that name is
 * resolved on an arbitrary server connection, where it may belong to another program.
 */
public final class UnnamedStatements {
  public static final boolean IS_DRIVER_THERE = isDriverThere();

  private UnnamedStatements() {}

  public static Statement create(Connection connection) throws SQLException {
    return unnamed(connection.createStatement());
  }

  public static PreparedStatement prepare(Connection connection, String sql) throws SQLException {
    return unnamed(connection.prepareStatement(sql));
  }

  public static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = create(connection)) {
      statement.execute(sql);
    }
  }

  /** The first column of every row of a query. */
  public static List<String> column(Connection connection, String query) throws SQLException {
    try (Statement statement = create(connection);
        ResultSet rows = statement.executeQuery(query)) {
      List<String> values = new ArrayList<>();
      while (rows.next()) {
        values.add(rows.getString(1));
      }
      return values;
    }
  }

  /** Whether a query returns a row whose first column is true. */
  public static boolean isTrue(Connection connection, String query) throws SQLException {
    try (Statement statement = create(connection);
        ResultSet rows = statement.executeQuery(query)) {
      return rows.next() && rows.getBoolean(1);
    }
  }

  /**
   * Whether the connection is known to reach PostgreSQL without a pooler, which reports its own
   * process ids to clients.
   *
   * @param process the backend's process id, as the server reports it
   */
  public static boolean isDirect(Connection connection, int process) throws SQLException {
    return IS_DRIVER_THERE
        && connection.isWrapperFor(PGConnection.class)
        && connection.unwrap(PGConnection.class).getBackendPID() == process;
  }

  /** Rolls back. With PostgreSQL's driver it sends SQL text, which avoids a named statement. */
  public static void rollback(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      if (isNamed(statement)) {
        unnamed(statement).execute("ROLLBACK");
        return;
      }
    }
    connection.rollback();
  }

  /** Stops the driver from creating named statements on this connection. */
  public static void nameNothing(Connection connection) throws SQLException {
    if (IS_DRIVER_THERE && connection.isWrapperFor(PGConnection.class)) {
      connection.unwrap(PGConnection.class).setPrepareThreshold(0);
    }
  }

  private static <S extends Statement> S unnamed(S statement) throws SQLException {
    if (isNamed(statement)) {
      statement.unwrap(PGStatement.class).setPrepareThreshold(0);
    }
    return statement;
  }

  private static boolean isNamed(Statement statement) throws SQLException {
    return IS_DRIVER_THERE && statement.isWrapperFor(PGStatement.class);
  }

  private static boolean isDriverThere() {
    try {
      var _ =
          Class.forName(
              "org.postgresql.PGStatement", false, UnnamedStatements.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException _) {
      return false;
    }
  }
}

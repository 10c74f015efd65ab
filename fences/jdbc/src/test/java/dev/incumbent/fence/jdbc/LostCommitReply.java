package dev.incumbent.fence.jdbc;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;

/** The first commit succeeds, and its connection breaks before the caller learns that. */
final class LostCommitReply extends DataSourceAround {
  private final AtomicBoolean lost = new AtomicBoolean();

  private LostCommitReply(Database database) {
    super(database.dataSource());
  }

  static void write(Database database, Scene scene, FencedWriter writer, String entry)
      throws SQLException {
    LostCommitReply lossy = new LostCommitReply(database);
    Writes.write(JdbcFence.of(lossy, scene.scope(), "ledger"), scene, writer, entry);
    if (!lossy.lost.get()) {
      throw new AssertionError("no reply was lost");
    }
  }

  static long count(Database database, Scene scene, String entry) throws SQLException {
    try (Connection connection = database.dataSource().getConnection();
        PreparedStatement query =
            connection.prepareStatement(
                "SELECT COUNT(*) FROM ledger WHERE scope = ? AND entry = ?")) {
      query.setString(1, scene.scope());
      query.setString(2, entry);
      try (ResultSet rows = query.executeQuery()) {
        return rows.next() ? rows.getLong(1) : 0;
      }
    }
  }

  @Override
  Connection changed(Connection connection) {
    return losing(Connection.class, connection, "commit", connection);
  }

  /** A commit is a call of the connection, or the end of a prepared statement. */
  private <T> T losing(Class<T> type, T target, String commit, Connection connection) {
    return type.cast(
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {type},
            (_, method, args) -> {
              Object result;
              try {
                result = method.invoke(target, args);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
              if (method.getName().startsWith(commit) && !lost.getAndSet(true)) {
                connection.close();
                throw new SQLException("the connection was reset", "08006");
              }
              return result instanceof PreparedStatement statement
                      && args[0].toString().endsWith("; COMMIT")
                  ? losing(PreparedStatement.class, statement, "execute", connection)
                  : result;
            }));
  }
}

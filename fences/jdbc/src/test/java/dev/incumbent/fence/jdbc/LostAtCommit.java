package dev.incumbent.fence.jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Connections whose server session ends just before their commit gets there. Then none can be had.
 */
final class LostAtCommit extends DataSourceAround {
  private final Database database;
  private volatile boolean isLost;

  LostAtCommit(Database database) {
    super(database.dataSource());
    this.database = database;
  }

  @Override
  Connection changed(Connection connection) throws SQLException {
    if (isLost) {
      connection.close();
      throw new SQLException("the database cannot be reached");
    }
    return ConnectionAround.beforeCommit(connection, this::lose);
  }

  private void lose(Connection connection) throws SQLException {
    int session = Database.idOf(connection);
    database.run(database.endSession(session));
    isLost = true;
  }
}

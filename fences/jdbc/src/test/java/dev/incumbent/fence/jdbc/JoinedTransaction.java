package dev.incumbent.fence.jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/** Gives each borrower the connection of the caller's own transaction, as Spring's proxy can. */
final class JoinedTransaction extends DataSourceAround {
  private final Connection callers;

  JoinedTransaction(Database database, Connection callers) {
    super(database.dataSource());
    this.callers = callers;
  }

  @Override
  Connection changed(Connection connection) throws SQLException {
    connection.close();
    return ConnectionAround.replacing("close", callers, _ -> null);
  }
}

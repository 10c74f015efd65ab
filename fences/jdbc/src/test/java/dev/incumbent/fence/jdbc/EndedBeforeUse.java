package dev.incumbent.fence.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;

/** A pool that, once it is told to, hands out a connection whose server session has ended. */
final class EndedBeforeUse extends DataSourceAround {
  private final Database database;
  private final AtomicBoolean next = new AtomicBoolean();

  EndedBeforeUse(Database database) {
    super(database.dataSource());
    this.database = database;
  }

  void endNext() {
    next.set(true);
  }

  @Override
  Connection changed(Connection connection) throws SQLException {
    if (next.compareAndSet(true, false)) {
      int session = Database.idOf(connection);
      database.run(database.endSession(session));
    }
    return connection;
  }
}

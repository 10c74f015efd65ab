package dev.incumbent.lab.database;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * Another program's sessions on a new primary, each in a long statement. On MySQL and MariaDB they
 * take the ids that the cells had on the old one, so that any stray {@code KILL} hits one.
 */
final class Bystanders {
  private final Database database;
  private final SortedSet<Long> ids = new TreeSet<>();
  private final Map<Long, Future<?>> statements = new TreeMap<>();

  /** Notes the cells' sessions. Call it just before the fault. */
  Bystanders(Database database) throws SQLException {
    this.database = database;
    if (database instanceof MysqlFamily) {
      database
          .query("SELECT id FROM information_schema.processlist WHERE user = '" + Cell.USER + "'")
          .forEach(id -> ids.add(Long.valueOf(id)));
    }
  }

  /** One session on the cells' own server. */
  static Bystanders beside(Database database) throws SQLException {
    Bystanders bystanders = new Bystanders(database);
    bystanders.sleep(0, bystanders.open());
    return bystanders;
  }

  /** Call it before the cells can reach the new primary. */
  void connect() throws SQLException {
    if (database instanceof Postgres) {
      // A cancellation needs the session's secret key, so its id does not matter.
      sleep(0, open());
      return;
    }
    for (long id = 0; id < ids.last(); ) {
      Connection connection = open();
      id = Database.jdbc(connection).queryForObject("SELECT CONNECTION_ID()", Long.class);
      if (ids.contains(id)) {
        sleep(id, connection);
      } else {
        connection.close();
      }
    }
    if (statements.isEmpty()) {
      throw new IllegalStateException("the new primary has already used the ids " + ids);
    }
  }

  private Connection open() throws SQLException {
    return DriverManager.getConnection(
        database.url(database.primary().port()), Database.VIEWER, Database.PASSWORD);
  }

  /** The statement lasts until its server stops. */
  private void sleep(long id, Connection connection) {
    String sql = "SELECT " + database.sleepFunction() + "(3600)";
    var statement =
        new FutureTask<>(() -> {
          try (connection) {
            return connection.createStatement().execute(sql);
          }
        });
    statements.put(id, statement);
    Thread thread = new Thread(statement, "bystander");
    thread.setDaemon(true);
    thread.start();
  }

  /** The ids of the sessions that were ended, or whose statement was cancelled. */
  List<Long> harmed() {
    List<Long> harmed = new ArrayList<>(statements.keySet());
    harmed.removeIf(id -> !statements.get(id).isDone());
    return harmed;
  }
}

package dev.incumbent.lab.peers;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.function.BooleanSupplier;

/** A leader's work in the outage benchmark: ten inserts per second into a PostgreSQL table. */
final class LedgerWriter {
  /** The system property with the database's URL. Without it, a candidate writes nothing. */
  static final String URL = "ledger.url";

  /** The system property with the election's name, which each row gets. */
  static final String ELECTION = "ledger.election";

  static final String DDL = "CREATE TABLE ledger (election TEXT, written TIMESTAMPTZ)";
  static final long PAUSE_MILLIS = 100;

  private LedgerWriter() {}

  static String insert(String election) {
    return "INSERT INTO ledger VALUES ('" + election + "', clock_timestamp())";
  }

  /**
   * Writes without a fence, on a thread of its own, whenever the process believes that it leads.
   */
  static void startIfConfigured(BooleanSupplier believesItLeads) {
    String url = System.getProperty(URL);
    if (url != null) {
      Thread thread = new Thread(() -> write(url, believesItLeads), "ledger");
      thread.setDaemon(true);
      thread.start();
    }
  }

  private static void write(String url, BooleanSupplier believesItLeads) {
    String insert = insert(System.getProperty(ELECTION, ""));
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      while (true) {
        if (believesItLeads.getAsBoolean()) {
          statement.execute(insert);
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    } catch (SQLException | InterruptedException e) {
      throw new IllegalStateException("cannot write to the ledger", e);
    }
  }
}

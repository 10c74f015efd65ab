package dev.incumbent.examples;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.sqlite.SQLiteDataSource;

/** The program of the quick start. It keeps two SQLite files in the current directory. */
public final class QuickStart {
  private QuickStart() {}

  // docs begin
  public static void main(String[] args) throws Exception {
    SQLiteDataSource payments = new SQLiteDataSource();
    payments.setUrl("jdbc:sqlite:payments.db");
    FencedDataSource database = FencedDataSource.of(payments);
    database.create(); // creates the fence's table if it is missing
    execute(database, "CREATE TABLE IF NOT EXISTS payment (paid_at TEXT)");

    Incumbent incumbent = Incumbent.connect("jdbc:sqlite:elections.db");
    Runtime.getRuntime().addShutdownHook(new Thread(incumbent::close));
    LeadOptions fenced = LeadOptions.defaults().fencedBy(database.fence());
    incumbent.lead("payments", fenced, leadership -> pay(leadership, database));
    System.out.println("campaigning as process " + ProcessHandle.current().pid());
    Thread.currentThread().join();
  }

  private static void pay(Leadership leadership, DataSource database) throws Exception {
    while (!leadership.stopSignal().isSet()) {
      Thread.sleep(2000); // slow work between the check above and the write below
      try {
        execute(database, "INSERT INTO payment VALUES (CURRENT_TIMESTAMP)");
        System.out.println("paid with token " + leadership.token());
      } catch (StaleTokenException e) {
        System.out.println("REJECTED: " + e.getMessage());
      }
    }
  }

  private static void execute(DataSource database, String sql) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
  // docs end
}

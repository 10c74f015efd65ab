package dev.incumbent.examples;

import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.Jobs;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.ZoneId;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.sqlite.SQLiteDataSource;

/**
 * The example of {@code docs/guides/jobs.md}: a job that writes one row for every fifth second,
 * however many replicas run or crash.
 *
 * <p>Argument: the JDBC URL of a PostgreSQL or SQLite database.
 */
public final class Invoices {
  private Invoices() {}

  public static void main(String[] args) throws SQLException {
    if (args.length != 1) {
      System.err.println("Usage: Invoices JDBC_URL");
      System.exit(2);
    }
    DataSource database = open(args[0]);
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE TABLE IF NOT EXISTS invoice (period VARCHAR(30))");
    }
    start(database);
  }

  /** An application would use a connection pool. */
  private static DataSource open(String url) {
    if (url.startsWith("jdbc:sqlite:")) {
      SQLiteDataSource sqlite = new SQLiteDataSource();
      sqlite.setUrl(url);
      return sqlite;
    }
    PGSimpleDataSource postgres = new PGSimpleDataSource();
    postgres.setURL(url);
    return postgres;
  }

  // docs begin
  static void start(DataSource pool) {
    Incumbent incumbent = Incumbent.connect(pool); // or any other coordinator
    Jobs jobs = Jobs.builder(incumbent, FencedDataSource.of(pool)).build();
    jobs.scheduleTransactional(
        JobDefinition.of("invoices", "*/5 * * * * *", ZoneId.of("Europe/Berlin")).catchUp(100),
        (run, connection) -> { // these writes and the completion commit together
          try (PreparedStatement insert =
              connection.prepareStatement("INSERT INTO invoice (period) VALUES (?)")) {
            insert.setString(1, run.scheduledFor().toString());
            insert.executeUpdate();
          }
          System.out.println(run + " with token " + run.leadership().token());
        });
    Runnable stop =
        () -> {
          jobs.close(); // lets a run finish
          incumbent.close();
        };
    Runtime.getRuntime().addShutdownHook(new Thread(stop));
  }
  // docs end
}

package sample;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.sqlite.SQLiteDataSource;

/** Leads, writes through the fence, and is rejected once the fence holds a newer token. */
public final class PlainSample {
  public static void main(String[] args) throws Exception {
    SQLiteDataSource pool = new SQLiteDataSource();
    pool.setUrl("jdbc:sqlite:application.db");
    FencedDataSource database = FencedDataSource.of(pool);
    database.create();
    update(pool, "CREATE TABLE report (line TEXT)");
    CountDownLatch done = new CountDownLatch(1);
    try (Incumbent incumbent = Incumbent.connect(pool)) {
      incumbent.lead(
          "report",
          LeadOptions.defaults().fencedBy(database.fence()),
          leadership -> {
            try {
              write(database, pool);
            } finally {
              done.countDown();
            }
          });
      done.await();
    }
  }

  private static void write(DataSource fenced, DataSource pool) throws SQLException {
    System.out.println("rows written: " + update(fenced, "INSERT INTO report VALUES ('current')"));
    // Stands in for a successor's claim.
    update(pool, "UPDATE incumbent_fence SET token = token + 1");
    try {
      update(fenced, "INSERT INTO report VALUES ('stale')");
    } catch (StaleTokenException e) {
      System.out.println("stale write rejected");
    }
  }

  private static int update(DataSource database, String sql) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      return statement.executeUpdate(sql);
    }
  }
}

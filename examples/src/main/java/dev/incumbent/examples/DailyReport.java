package dev.incumbent.examples;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import java.time.Duration;
import javax.sql.DataSource;

// docs begin
/** A job that runs once a day across all replicas, on whichever is the leader. */
public final class DailyReport implements AutoCloseable {
  private final Incumbent incumbent;

  /** Uses the application's own database as the coordinator. */
  public DailyReport(DataSource database, Runnable report) {
    incumbent = Incumbent.connect(database);
    incumbent.lead("report", LeadOptions.every(Duration.ofDays(1)), leadership -> report.run());
  }

  /** Close this before the connection pool. */
  @Override
  public void close() {
    incumbent.close();
  }
}
// docs end

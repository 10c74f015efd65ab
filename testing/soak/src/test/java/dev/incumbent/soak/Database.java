package dev.incumbent.soak;

import dev.incumbent.election.Coordinator;
import dev.incumbent.jobs.JobStore;
import dev.incumbent.soak.Measure.Kind;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.PostgresServer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * The PostgreSQL server of a scenario. Its stored bytes are those of the live rows, because the
 * size of the files depends on when it vacuums. The test itself connects as another user.
 */
final class Database implements AutoCloseable {
  private static final String SUBJECTS =
      " FROM pg_stat_activity WHERE backend_type = 'client backend' AND usename = 'postgres'";

  /** The bounds of a phase whose cycles each use and delete this many new elections. */
  static List<Bound> deletedElections(int perCycle) {
    String reason = "a deleted election keeps its last token (S-1)";
    return List.of(
        Bound.perCycle(perCycle, "database: rows of incumbent_election", reason),
        Bound.perCycle(400L * perCycle, "database: stored bytes of incumbent_election", reason));
  }

  /** The bounds of the job table, which has a row for each job and each run that it keeps. */
  static List<Bound> jobHistory(int jobs, int runs) {
    String reason = "each job keeps " + runs + " runs";
    long rows = jobs * (runs + 2L);
    return List.of(
        Bound.atMost(rows, "database: rows of incumbent_job", reason),
        Bound.atMost(200 * rows, "database: stored bytes of incumbent_job", reason));
  }

  private final PostgresServer server = PostgresServer.begin();
  private final String ownUrl = url().replace("user=postgres", "user=test");
  private final DataSource source = new DriverManagerDataSource(ownUrl);
  private final JdbcTemplate jdbc = new JdbcTemplate(source);

  Database() throws Exception {
    new JdbcTemplate(new DriverManagerDataSource(url())).execute("CREATE USER test SUPERUSER");
  }

  /** For the measured processes. */
  String url() {
    return server.url();
  }

  Coordinator connect() {
    return Coordinators.connect(ownUrl, Soak.CLIENT);
  }

  DataSource source() {
    return source;
  }

  JobStore jobs() {
    return JobStore.of(source);
  }

  boolean hasJobTable() {
    return number("count(*) FROM pg_tables WHERE tablename = 'incumbent_job'") > 0;
  }

  /** Closes every connection of the measured processes. */
  void disconnect() {
    jdbc.execute("SELECT pg_terminate_backend(pid)" + SUBJECTS);
  }

  Map<Measure, Long> read() {
    Map<Measure, Long> values = new HashMap<>();
    values.put(new Measure("database", Kind.CONNECTIONS), number("count(*)" + SUBJECTS));
    String tables = "SELECT tablename FROM pg_tables WHERE schemaname = 'public'";
    for (String table : jdbc.queryForList(tables, String.class)) {
      values.put(new Measure("database", Kind.ROWS, table), number("count(*) FROM " + table));
      values.put(
          new Measure("database", Kind.STORED_BYTES, table),
          number("coalesce(sum(pg_column_size(t.*)), 0) FROM " + table + " t"));
    }
    return values;
  }

  private long number(String query) {
    return jdbc.queryForObject("SELECT " + query, Long.class);
  }

  @Override
  public void close() {
    try {
      server.destroy();
    } catch (Exception e) {
      throw new IllegalStateException("cannot stop PostgreSQL", e);
    }
  }
}

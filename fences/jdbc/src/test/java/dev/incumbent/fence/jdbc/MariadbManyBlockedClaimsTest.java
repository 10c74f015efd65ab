package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.ConnectionAround.rewriting;
import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
@Tag("mariadb")
final class MariadbManyBlockedClaimsTest extends ManyBlockedClaimsContract {
  @Override
  MysqlDatabase database() {
    return MysqlDatabase.mariadb();
  }

  @Override
  DataSource limitedUser() throws SQLException {
    DataSource user = database().user("healthy");
    database().run("GRANT PROCESS ON *.* TO healthy");
    return user;
  }

  /** The server's cached view can show whom a pooled connection waited for in an earlier claim. */
  @Test
  void claimsOutlastAStaleViewOfTheLocks() throws Exception {
    try (Connection earlier = database().dataSource().getConnection()) {
      String stale =
          "SELECT " + database().sessionId(earlier) + " FROM (SELECT ? a, ? b, ? c) unused";
      AtomicInteger staleReads = new AtomicInteger(16);
      UnaryOperator<String> rewrite =
          sql ->
              sql.contains("INNODB_LOCK_WAITS") && staleReads.decrementAndGet() >= 0 ? stale : sql;

      assertClaimsAllThrough(rewriting(DataSource.class, database().dataSource(), rewrite));

      assertThat(staleReads).hasNegativeValue();
    }
  }

  @Test
  void aClaimWhoseHolderSurvivesGivesUpItsTurn() throws Exception {
    try (Connection newest = database().dataSource().getConnection()) {
      int first = database().sessionId(newest);
      UnaryOperator<String> spare =
          sql ->
              sql.matches("KILL [0-9].*")
                      && Integer.parseInt(sql.replaceAll("KILL | \\+ 0", "")) < first
                  ? "DO 0"
                  : sql;

      assertBlockedClaimsLeaveRoom(rewriting(DataSource.class, database().dataSource(), spare));
    }
  }
}

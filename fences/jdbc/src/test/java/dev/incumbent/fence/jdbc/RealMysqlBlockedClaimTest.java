package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("mysql")
final class RealMysqlBlockedClaimTest extends MysqlBlockedClaimContract {
  @Override
  MysqlDatabase database() {
    return MysqlDatabase.realMysql();
  }

  @Test
  void findsTheHolderWithoutReadingItsRowLocks() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    database()
        .run(
            "SET cte_max_recursion_depth = 20000",
            "CREATE TABLE many (n INT PRIMARY KEY) WITH RECURSIVE r (n) AS"
                + " (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < 20000) SELECT n FROM r");
    try (Connection holder = scene.openTransactionOfToken5();
        Connection other = database().dataSource().getConnection()) {
      UnnamedStatements.execute(holder, "SELECT SUM(n) FROM many FOR UPDATE");
      long before = rowsRead(other);
      scene.fence().claim(Scene.claim(6));
      assertThat(rowsRead(other) - before).isLessThan(10_000);
      assertThatThrownBy(holder::commit).isInstanceOf(SQLException.class);
    }
  }

  private static long rowsRead(Connection connection) throws SQLException {
    String query =
        "SELECT CAST(SUM(VARIABLE_VALUE) AS SIGNED) FROM performance_schema.global_status"
            + " WHERE VARIABLE_NAME IN ('Handler_read_next', 'Handler_read_rnd_next')";
    return Long.parseLong(UnnamedStatements.column(connection, query).getFirst());
  }
}

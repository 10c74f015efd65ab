package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("mariadb")
final class MariadbStreamedQueryTest extends StreamedQueryContract {
  @Override
  MysqlDatabase database() {
    return MysqlDatabase.mariadb();
  }

  @Test
  void keepsTheResultIfAskedTo() throws Exception {
    try (Connection connection = borrow();
        Statement statement = streaming(connection)) {
      ResultSet rows = statement.executeQuery("SELECT 1 UNION ALL SELECT 2");
      assertThat(statement.getMoreResults(Statement.KEEP_CURRENT_RESULT)).isFalse();
      assertThat(rows.next()).isTrue();
    }
  }
}

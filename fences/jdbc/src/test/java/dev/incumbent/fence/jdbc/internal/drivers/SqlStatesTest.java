package dev.incumbent.fence.jdbc.internal.drivers;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SqlStatesTest {
  /** SQLite gives 17 only in a race with another connection that makes a table. */
  @ParameterizedTest
  @CsvSource({
    "1, no such table: incumbent_fence, true",
    "17, no such table: incumbent_fence, true",
    "1, syntax error, false",
    "17, database schema has changed, false",
  })
  void recognizesAMissingTableOnSqlite(int code, String message, boolean missing) {
    assertThat(SqlStates.isNoSuchTable(new SQLException(message, null, code))).isEqualTo(missing);
  }
}

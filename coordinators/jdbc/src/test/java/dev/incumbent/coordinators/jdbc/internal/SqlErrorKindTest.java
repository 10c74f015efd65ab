package dev.incumbent.coordinators.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SqlErrorKindTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "PostgreSQL: full disk, 53100, 0, TEMPORARY",
    "PostgreSQL: too many connections, 53300, 0, TEMPORARY",
    "PostgreSQL: statement timeout, 57014, 0, TEMPORARY",
    "PostgreSQL: no password, 08004, 0, DENIED",
    "PostgreSQL: wrong password, 28P01, 0, DENIED",
    "PostgreSQL: no column, 42703, 0, OTHER",
    "MySQL: full table, HY000, 1114, TEMPORARY",
    "MySQL: too many connections, 08004, 1040, TEMPORARY",
    "MySQL: too many connections of a user, 42000, 1226, TEMPORARY",
    "MySQL: statement timeout, HY000, 3024, TEMPORARY",
    "MySQL: no privilege, 42000, 1142, DENIED",
    "MySQL: syntax, 42000, 1064, OTHER",
    "MariaDB: statement timeout, 70100, 1969, TEMPORARY",
    "MariaDB: lost connection, 08000, -1, TEMPORARY",
    "H2: failed write, 90028, 90028, TEMPORARY",
    "H2: statement timeout, 57014, 57014, TEMPORARY",
    "H2: wrong password, 28000, 28000, DENIED",
    "SQLite: full disk, , 13, TEMPORARY",
    "SQLite: read-only file, , 8, DENIED",
    "SQLite: no table, , 1, OTHER"
  })
  void classifiesAnErrorWithoutKnowingItsDatabase(
      String message, String state, int code, SqlErrorKind kind) {
    assertThat(SqlErrorKind.of(new SQLException(message, state, code))).isEqualTo(kind);
  }
}

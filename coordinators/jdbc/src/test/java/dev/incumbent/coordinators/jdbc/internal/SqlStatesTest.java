package dev.incumbent.coordinators.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.coordinators.jdbc.internal.SqlStates.SqlErrorKind;
import java.sql.SQLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SqlStatesTest {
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

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "PostgreSQL: statement timeout, 57014, 0, true",
    "PostgreSQL: raised by a trigger, P0001, 0, true",
    "PostgreSQL: session terminated, 57P01, 0, false",
    "PostgreSQL: completion unknown, 40003, 0, false",
    "MySQL: lock wait timeout, HY000, 1205, true",
    "MySQL: read-only server, HY000, 1290, true",
    "MySQL: error during the commit, HY000, 1180, false",
    "MySQL: driver's error, HY000, 0, false",
    "MySQL: driver's timeout, , 0, false",
    "MariaDB: session killed, 70100, 1927, false",
    "MariaDB: driver failed over, 25S03, 0, false",
    "H2: lock timeout, HYT00, 50200, true",
    "H2: lost connection, 90067, 90067, false",
    "SQLite: busy, , 5, true",
    "SQLite: I/O error, , 10, false"
  })
  void knowsThatAWriteHadNoEffectOnlyIfItsErrorProvesThat(
      String message, String state, int code, boolean isNotDone) {
    assertThat(SqlStates.isSurelyNotDone(new SQLException(message, state, code)))
        .isEqualTo(isNotDone);
  }

  /** SQLite gives 17 only in a race with another connection that makes a table. */
  @ParameterizedTest
  @CsvSource({
    "1, no such table: incumbent_fence, true",
    "17, no such table: incumbent_fence, true",
    "1, syntax error, false",
    "17, database schema has changed, false",
  })
  void recognizesAMissingTableOnSqlite(int code, String message, boolean missing) {
    assertThat(SqlStates.isNoTableInSchema(new SQLException(message, null, code)))
        .isEqualTo(missing);
  }
}

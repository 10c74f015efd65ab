package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

/** This mode rejects the check's compound statement. */
@Tag("mariadb")
final class MariadbOracleModeDifferentialTest extends DifferentialContract {
  @Override
  Database database() {
    return MysqlDatabase.mariadb().with("sessionVariables=sql_mode=ORACLE");
  }

  @Override
  int seeds() {
    return 60;
  }
}

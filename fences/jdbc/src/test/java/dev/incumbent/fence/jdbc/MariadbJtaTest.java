package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("mariadb")
final class MariadbJtaTest extends JtaContract {
  @Override
  Database database() {
    return MysqlDatabase.mariadb();
  }

  @Test
  void aCaughtRejectionRollsBackTheOtherResources() throws Exception {
    rejectWithASecondResource();
  }

  @Override
  String xaClass() {
    return "org.mariadb.jdbc.MariaDbDataSource";
  }
}

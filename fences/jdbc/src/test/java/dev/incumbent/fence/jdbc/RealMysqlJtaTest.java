package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("mysql")
final class RealMysqlJtaTest extends JtaContract {
  @Override
  Database database() {
    return MysqlDatabase.realMysql();
  }

  @Test
  void aCaughtRejectionRollsBackTheOtherResources() throws Exception {
    rejectWithASecondResource();
  }

  @Override
  String xaClass() {
    return "com.mysql.cj.jdbc.MysqlXADataSource";
  }
}

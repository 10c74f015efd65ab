package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlStreamedQueryTest extends StreamedQueryContract {
  @Override
  MysqlDatabase database() {
    return MysqlDatabase.realMysql();
  }
}

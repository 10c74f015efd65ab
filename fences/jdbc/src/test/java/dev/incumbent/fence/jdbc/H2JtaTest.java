package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("h2")
final class H2JtaTest extends JtaContract {
  @Override
  Database database() {
    return H2Database.INSTANCE;
  }

  @Override
  String xaClass() {
    return "org.h2.jdbcx.JdbcDataSource";
  }
}

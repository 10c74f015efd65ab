package dev.incumbent.coordinators.jdbc;

import dev.incumbent.testing.ServerProgram;
import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlStalledPrimaryTest extends StalledPrimaryContract {
  @Override
  ServerProgram program() {
    return ServerProgram.MYSQLD;
  }
}

package dev.incumbent.coordinators.jdbc;

import dev.incumbent.testing.ServerProgram;
import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MariadbStalledPrimaryTest extends StalledPrimaryContract {
  @Override
  ServerProgram program() {
    return ServerProgram.MARIADBD;
  }
}

package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("postgresql")
final class PostgresStoppedHolderTest extends StoppedHolderContract {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }
}

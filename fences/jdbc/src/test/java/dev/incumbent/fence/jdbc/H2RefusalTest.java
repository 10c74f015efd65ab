package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("h2")
final class H2RefusalTest extends RefusalContract {
  @Override
  Database database() {
    return H2Database.INSTANCE;
  }
}

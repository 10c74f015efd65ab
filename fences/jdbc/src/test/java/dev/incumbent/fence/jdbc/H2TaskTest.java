package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("h2")
@Tag("ci")
final class H2TaskTest extends SessionTaskContract {
  @Override
  Database database() {
    return H2Database.INSTANCE;
  }
}

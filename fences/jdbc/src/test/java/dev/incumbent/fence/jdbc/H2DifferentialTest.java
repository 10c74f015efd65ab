package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("ci")
@Tag("h2")
final class H2DifferentialTest extends DifferentialContract {
  @Override
  Database database() {
    return H2Database.INSTANCE;
  }

  @Override
  int seeds() {
    return 60;
  }
}

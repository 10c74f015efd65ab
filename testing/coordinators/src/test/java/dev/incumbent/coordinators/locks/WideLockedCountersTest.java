package dev.incumbent.coordinators.locks;

import org.junit.jupiter.api.Tag;

@Tag("postgresql")
final class WideLockedCountersTest extends PostgresLockedCountersTest {
  @Override
  boolean isWide() {
    return true;
  }
}

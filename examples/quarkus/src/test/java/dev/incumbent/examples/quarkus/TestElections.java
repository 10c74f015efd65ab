package dev.incumbent.examples.quarkus;

import dev.incumbent.Incumbent;
import dev.incumbent.test.TestCoordinator;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

/** Holds the tests' elections in memory, where a test can pause a leader. */
@Singleton
final class TestElections {
  @Produces
  @Singleton
  TestCoordinator coordinator() {
    return TestCoordinator.start();
  }

  @Produces
  @Singleton
  Incumbent incumbent(TestCoordinator coordinator) {
    return coordinator.connect();
  }

  void close(@Disposes TestCoordinator coordinator) {
    coordinator.close();
  }
}

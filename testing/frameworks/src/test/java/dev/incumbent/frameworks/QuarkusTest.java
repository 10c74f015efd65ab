package dev.incumbent.frameworks;

final class QuarkusTest extends FrameworkContract {
  QuarkusTest() {
    super("quarkus", "quarkus-app/quarkus-run.jar");
  }
}

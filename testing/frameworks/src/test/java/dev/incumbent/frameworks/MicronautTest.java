package dev.incumbent.frameworks;

final class MicronautTest extends FrameworkContract {
  MicronautTest() {
    super("micronaut", "micronaut.jar");
  }
}

package dev.incumbent.frameworks;

final class OldestQuarkusTest extends QuarkusContract {
  OldestQuarkusTest() {
    super(QuarkusRelease.OLDEST);
  }
}

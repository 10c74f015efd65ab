package dev.incumbent.frameworks;

final class QuarkusTest extends QuarkusContract {
  QuarkusTest() {
    super(QuarkusRelease.NEWEST);
  }
}

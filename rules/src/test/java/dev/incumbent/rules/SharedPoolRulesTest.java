package dev.incumbent.rules;

import static dev.incumbent.rules.Classes.offenders;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SharedPoolRulesTest {
  private static final Layout SEEDED = new Layout("seeded.pools");

  @Test
  void nothingRunsOnSharedThreads() {
    SharedPoolRules.nothingRunsOnSharedThreads(Layout.PROJECT).check(Classes.PROJECT);
  }

  @Test
  void onlyDaemonCreatesThreads() {
    SharedPoolRules.onlyDaemonCreatesThreads(Layout.PROJECT).check(Classes.PROJECT);
  }

  @Test
  void detectsEachSeededThread() {
    assertThat(offenders(SharedPoolRules.onlyDaemonCreatesThreads(SEEDED), Classes.seeded(SEEDED)))
        .containsExactly("CreatesThread", "PassesThreadConstructor");
  }

  @Test
  void detectsExactlyTheSeededViolations() {
    assertThat(
            offenders(SharedPoolRules.nothingRunsOnSharedThreads(SEEDED), Classes.seeded(SEEDED)))
        .containsExactly(
            "AdaptsSubscriber",
            "OpensWebSocket",
            "RunsAsync",
            "SendsAsync",
            "StreamsInParallel",
            "TimesOut");
  }
}

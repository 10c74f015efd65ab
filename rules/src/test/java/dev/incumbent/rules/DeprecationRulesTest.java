package dev.incumbent.rules;

import static dev.incumbent.rules.Classes.offenders;
import static dev.incumbent.rules.DeprecationRules.nothingUsesDeprecatedLibraries;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DeprecationRulesTest {
  private static final Layout SEEDED = new Layout("seeded.deprecation");

  @Test
  void nothingUsesDeprecatedApiOfOthers() {
    nothingUsesDeprecatedLibraries(Layout.PROJECT).check(Classes.PROJECT);
  }

  @Test
  void reportsEverySeedButNotTheUseOfOwnApi() {
    assertThat(offenders(nothingUsesDeprecatedLibraries(SEEDED), Classes.seeded(SEEDED)))
        .containsExactly("CallsALibrary", "CallsTheJdk", "ImplementsAType");
  }
}

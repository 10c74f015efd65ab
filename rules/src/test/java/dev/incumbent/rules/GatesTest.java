package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Red gates: the build refuses projects that are fine but for one violation each, for the right
 * reason, and accepts the same project without one.
 */
class GatesTest {
  private static final List<String> SEEDS =
      List.of(
          "clean",
          "format",
          "warning",
          "deprecation",
          "error-prone",
          "error-prone-warning",
          "error-prone-test",
          "nullaway",
          "failing-test");

  private static SeededBuild.Result build = new SeededBuild.Result(0, "");

  @BeforeAll
  static void buildAllSeeds() throws Exception {
    build = SeededBuild.run(SEEDS);
  }

  @Test
  void failsAsAWhole() {
    assertThat(build.exitCode()).isEqualTo(1);
  }

  @Test
  void acceptsTheCleanTwinAndRunsItsTests() {
    assertThat(build.verdict("clean")).contains("SUCCESS").doesNotContain("FAILURE");
    assertThat(build.section("clean")).contains("(default-test)", "Tests run: 1, Failures: 0");
  }

  @Test
  void refusesAnotherFormat() {
    assertThat(build.verdict("format"))
        .contains("FAILURE", "The following files had format violations");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          warning             | found raw type: java.util.List
          deprecation         | has been deprecated
          error-prone         | [ArrayEquals]
          error-prone-warning | [UnusedVariable]
          error-prone-test    | [CheckReturnValue]
          nullaway            | [NullAway] returning @Nullable expression
          failing-test        | Tests run: 1, Failures: 1, Errors: 0
          """)
  void refuses(String seed, String reason) {
    assertThat(build.verdict(seed)).contains("FAILURE").doesNotContain("SUCCESS");
    assertThat(build.section(seed)).contains(reason);
  }
}

package dev.incumbent.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the tests in {@code src/test/quarkus}, on the oldest and the newest supported Quarkus. */
@Tag("frameworks")
final class QuarkusApplicationsTest {
  @ParameterizedTest
  @CsvSource({"3.27.2, junit5", "3.34.1, junit"})
  @Timeout(3_600)
  void theApplicationsPassTheirTests(String version, String junit) throws Exception {
    assertThat(
            ExampleBuild.test(
                "quarkus", "-Dquarkus.version=" + version, "-Dquarkus.junit=" + junit))
        .contains("powered by Quarkus " + version, "shop.AnnotationsTest")
        .doesNotContain("Failed to index");
  }
}

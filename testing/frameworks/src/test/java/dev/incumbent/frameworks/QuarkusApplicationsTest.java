package dev.incumbent.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the tests in {@code src/test/quarkus}, on the oldest and the newest supported Quarkus. */
@Tag("frameworks")
final class QuarkusApplicationsTest {
  @ParameterizedTest
  @ValueSource(strings = {"3.27.2", "3.33.2"})
  @Timeout(3_600)
  void theApplicationsPassTheirTests(String version) throws Exception {
    assertThat(ExampleBuild.test("quarkus", "-Dquarkus.version=" + version))
        .contains("powered by Quarkus " + version, "shop.AnnotationsTest")
        .doesNotContain("Failed to index");
  }
}

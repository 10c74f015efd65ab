package dev.incumbent.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the tests in {@code src/test/quarkus}, on the oldest and the newest supported Quarkus. */
@Tag("frameworks")
final class QuarkusApplicationsTest {
  @ParameterizedTest
  @EnumSource
  @Timeout(3_600)
  void theApplicationsPassTheirTests(QuarkusRelease release) throws Exception {
    assertThat(ExampleBuild.test(release))
        .contains("powered by Quarkus " + release.version)
        .contains("shop.AnnotationsTest", "shop.RequestSessionTest", "shop.HibernateLinkageTest")
        .doesNotContain("Failed to index");
  }
}

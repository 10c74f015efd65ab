package dev.incumbent.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Builds {@code examples/spring-queue}, which runs its own test. */
@Tag("frameworks")
final class SpringQueueTest {
  @Test
  @Timeout(900)
  void theExamplePassesItsTest() throws Exception {
    assertThat(ExampleBuild.build("spring-queue").resolve("spring-queue.jar")).exists();
  }
}

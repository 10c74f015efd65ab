package dev.incumbent.lab.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.lab.database.Plan.Step;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("spring")
@Tag("ci")
class FailoverSceneTest {
  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void workResumesAfterTheStandbyIsPromoted() throws Exception {
    try (Deployment deployment = new Deployment(Setup.POSTGRESQL, "scene")) {
      FaultRun run = new FaultRun(deployment);

      run.apply(new Step(List.of(Fault.CRASH), Duration.ZERO), new Random(0));
      run.drainQueue();

      assertThat(run.violations()).isEmpty();
    }
  }
}

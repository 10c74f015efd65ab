package dev.incumbent.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.coordinators.run.ReleasedJar;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The harness detects a real leak: 0.10.0's {@code run} kept a future for each poll. */
@Tag("soak")
@Tag("long")
@Timeout(value = Soak.TIMEOUT_DAYS, unit = TimeUnit.DAYS)
final class ReleasedRunSoakTest {
  @Test
  void detectsTheLeakOfAnIdleLeader() throws Exception {
    Path jar = ReleasedJar.V0_10.path();
    try (Soak soak = new Soak("released-run")) {
      String run = "run service --coordinator jdbc:sqlite:" + soak.file("elections.db") + " --";
      soak.incumbent(jar, "leader", run, "sh", "-c", "echo command started; exec sleep infinity")
          .awaitLog("command started");

      soak.idle(Duration.ofSeconds(4));

      assertThat(soak.leaks())
          .contains("idle, leader: instances of java.util.concurrent.CompletableFuture");
    }
  }
}

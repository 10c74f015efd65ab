package dev.incumbent.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.history.HistoryEvent;
import org.junit.jupiter.api.Test;

class HeartbeatGapDetectorTest {
  private static final long MILLI = 1_000_000;

  @Test
  void detectsGapOfThreeHundredMillis() {
    HeartbeatGapDetector gaps = new HeartbeatGapDetector();

    assertThat(gaps.receive("c1.1", 0)).as("first heartbeat").isEmpty();
    assertThat(gaps.receive("c2.1", 200 * MILLI)).isEmpty();
    assertThat(gaps.receive("c1.1", 299 * MILLI)).isEmpty();
    assertThat(gaps.receive("c1.1", 599 * MILLI))
        .contains(new HistoryEvent.Silent("c1.1", 299 * MILLI, 599 * MILLI));
    assertThat(gaps.receive("c2.1", 499 * MILLI)).as("senders are tracked separately").isEmpty();
  }
}

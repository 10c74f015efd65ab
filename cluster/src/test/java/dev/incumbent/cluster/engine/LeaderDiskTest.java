package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LeaderDiskTest {
  private static final long SECOND = 1_000_000_000L;

  private final LeaderDisk disk = new LeaderDisk(Duration.ofSeconds(1));

  @Test
  void theFirstCheckIsNoAlarmWhateverTheClockReads() {
    assertThat(disk.hangs(true, -1, 86_400 * SECOND)).isFalse();
  }

  @Test
  void aPauseOfTheProcessIsNoAlarm() {
    assertThat(disk.hangs(false, 7, 0)).isFalse();
    assertThat(disk.hangs(true, 7, 60 * SECOND)).isFalse();
    assertThat(disk.hangs(true, 7, 120 * SECOND)).isFalse();
  }

  @Test
  void aProgressingDiskRaisesNoAlarm() {
    assertThat(LongStream.range(0, 20).filter(s -> disk.hangs(true, s / 4, s * SECOND))).isEmpty();
  }

  @Test
  void reportsAHangingDiskOnceInEachBound() {
    assertThat(LongStream.range(0, 14).filter(s -> disk.hangs(true, 7, s * SECOND)))
        .containsExactly(6L, 12L);
  }
}

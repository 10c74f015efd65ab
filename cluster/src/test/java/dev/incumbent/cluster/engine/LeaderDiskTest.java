package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A minute of a leader's checks in virtual time, with a busy log and with a quiet one. */
class LeaderDiskTest {
  private static final long NEVER = 999_999;
  private static final List<Integer> ENTRY_PERIODS_MILLIS = List.of(1, 330, 1_000);

  /** A prime, so that checks do not keep coinciding with the start of a sync. */
  private static final long CHECK_MILLIS = 73;

  @ParameterizedTest
  @CsvSource({"900, 3000", "1500, 1200", "4000, 1200", "999999, 1200"})
  void handsOverToHealthyFollowersInTime(long syncMillis, long boundMillis) {
    for (int period : ENTRY_PERIODS_MILLIS) {
      assertThat(handOvers(period, _ -> syncMillis, _ -> 20).getFirst()).isLessThan(boundMillis);
    }
  }

  @ParameterizedTest
  @CsvSource({"5, 2", "250, 2", "900, 900", "900, 850", "1500, 1400", "1500, 400", "2, 4000"})
  void staysUnlessOnlyItsOwnDiskIsSlow(long ownMillis, long followersMillis) {
    for (int period : ENTRY_PERIODS_MILLIS) {
      assertThat(handOvers(period, _ -> ownMillis, _ -> followersMillis)).isEmpty();
    }
  }

  @Test
  void countsTheWaitBehindAnEarlierSync() {
    assertThat(handOvers(1, _ -> 400, _ -> 2)).isNotEmpty();
    assertThat(handOvers(1_000, _ -> 400, _ -> 2)).isEmpty();
  }

  @Test
  void staysIfTheFollowersAloneAreNoMajority() {
    assertThat(handOvers(330, _ -> 1_500, _ -> NEVER)).isEmpty();
    assertThat(handOvers(330, _ -> NEVER, _ -> NEVER)).isEmpty();
  }

  @Test
  void toleratesOccasionalSlowSyncs() {
    for (int period : ENTRY_PERIODS_MILLIS) {
      assertThat(handOvers(period, now -> now % 3_000 < 400 ? 900 : 2, _ -> 2)).isEmpty();
    }
  }

  @Test
  void backsOff() {
    assertThat(handOvers(1, _ -> 1_500, _ -> 2)).hasSize(4);
  }

  @Test
  void keepsTryingToLeaveAHungDiskEvenForSlowFollowers() {
    assertThat(handOvers(1, _ -> NEVER, _ -> 400)).hasSize(11);
  }

  @Test
  void ignoresPausesOfTheProcess() {
    LeaderDisk disk = new LeaderDisk(EngineTimings.defaults());
    for (int minute = 1; minute <= 4; minute++) {
      assertThat(disk.shouldHandOver(8, 7, 8, TimeUnit.MINUTES.toNanos(minute))).isFalse();
    }
  }

  /** Each operator gives the duration of a sync that starts at a time. All are milliseconds. */
  private static List<Long> handOvers(
      int entryPeriod, LongUnaryOperator ownSync, LongUnaryOperator followersSync) {
    LeaderDisk watch = new LeaderDisk(EngineTimings.defaults());
    Disk own = new Disk();
    Disk followers = new Disk();
    List<Long> times = new ArrayList<>();
    for (long now = 0; now < 60_000; now++) {
      long last = 1 + now / entryPeriod;
      own.advance(now, last, ownSync);
      followers.advance(now, last, followersSync);
      long nanos = TimeUnit.MILLISECONDS.toNanos(now);
      if (now % CHECK_MILLIS == 0
          && watch.shouldHandOver(last, own.stored, followers.stored, nanos)) {
        times.add(now);
      }
    }
    return times;
  }

  private static final class Disk {
    private long stored;
    private long syncing;
    private long doneMillis;

    void advance(long now, long last, LongUnaryOperator sync) {
      if (now >= doneMillis) {
        stored = syncing;
        syncing = last;
        doneMillis = last > stored ? now + sync.applyAsLong(now) : now;
      }
    }
  }
}

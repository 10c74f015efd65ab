package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Which late writes are still sent. The call timeout is 4 s, so a lock timeout takes 2 s. */
final class LockedRowsTest {
  private static final long SECOND = 1_000_000_000;

  private long nanos;
  private final LockedRows rows =
      new LockedRows(new StoreTimeouts(Duration.ofSeconds(4)), () -> nanos);

  @Test
  void sendsALateWriteIfNoLockTimedOutWhileItWaited() {
    nanos = SECOND;
    rows.timedOut();

    nanos = 5 * SECOND;

    assertThat(rows.usedTimeOf(SECOND + 1)).isFalse();
  }

  @Test
  void afterALockTimeoutSendsOnlyAWriteWithTimeForAnother() {
    nanos = 3 * SECOND;
    rows.timedOut();

    assertThat(rows.usedTimeOf(2 * SECOND)).isFalse();
    assertThat(rows.usedTimeOf(2 * SECOND - 1)).isTrue();
  }
}

package dev.incumbent.core.records.step;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.ElectionName;
import org.junit.jupiter.api.Test;

final class FutureTimestampsTest {
  private static final ElectionName ORDERS = new ElectionName("orders");
  private static final long HOUR = 3_600_000;

  private final FutureTimestamps stamps = new FutureTimestamps();

  private long age(long stampMillis, long nowMillis) {
    return stamps.ageMillis(ORDERS, stampMillis, nowMillis, nowMillis * 1_000_000);
  }

  @Test
  void aStampFromTheFutureAgesUntilItChanges() {
    assertThat(age(HOUR, 0)).isNegative();
    assertThat(age(HOUR, 6_000)).isEqualTo(6_000);
    assertThat(age(HOUR, HOUR + 1)).isEqualTo(HOUR + 1);
    assertThat(age(3 * HOUR, HOUR + 2)).isNegative();
  }

  @Test
  void forgetsAStampOnceItHasThoseOf65536OtherElections() {
    age(HOUR, 0);
    for (int i = 0; i < 65_535; i++) {
      stamps.ageMillis(new ElectionName("other" + i), HOUR, 0, 0);
    }
    assertThat(age(HOUR, 6_000)).isEqualTo(6_000);

    stamps.ageMillis(new ElectionName("the last"), HOUR, 0, 0);

    assertThat(age(HOUR, 6_000)).isNegative();
  }
}

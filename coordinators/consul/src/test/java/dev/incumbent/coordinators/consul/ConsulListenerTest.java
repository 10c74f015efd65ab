package dev.incumbent.coordinators.consul;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.coordinators.consul.ConsulListener.Pace;
import dev.incumbent.election.ElectionName;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** The rules of Consul's documentation for blocking queries, and what is remembered of answers. */
final class ConsulListenerTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void resetsADecreasingIndexAndNeverUsesOneBelowOne() {
    assertThat(ConsulListener.next(0, 7)).isEqualTo(7);
    assertThat(ConsulListener.next(7, 9)).isEqualTo(9);
    assertThat(ConsulListener.next(9, 9)).isEqualTo(9);
    assertThat(ConsulListener.next(9, 8)).isZero();
    assertThat(ConsulListener.next(0, 0)).isEqualTo(1);
  }

  @Test
  void pollsImmediatelyWhileChangesAreRareAndOtherwiseFourTimesASecond() {
    Pace pace = new Pace(0);
    for (int i = 0; i < 10; i++) {
      assertThat(pace.takeMillis(0, 1)).isZero();
    }
    assertThat(pace.takeMillis(0, 1)).isEqualTo(250);
    assertThat(pace.takeMillis(SECOND / 4, 1)).isEqualTo(250);
    assertThat(pace.takeMillis(60 * SECOND, 1)).isZero();
  }

  @Test
  void asksLessOftenTheMoreElectionsAreReadAfterEachChange() {
    Pace pace = new Pace(0);
    assertThat(pace.takeMillis(0, Pace.BURST)).isZero();
    assertThat(pace.takeMillis(0, 40)).isEqualTo(2_000);
  }

  @Test
  void forgetsAnIndexOnceItIsUsedOrOldOrCrowdedOut() {
    Revisions revisions = new Revisions();
    revisions.read(Stores.ORDERS, 5, 50, 0);
    assertThat(revisions.recent(SECOND)).isEqualTo(1);
    assertThat(revisions.recent(3 * SECOND)).isZero();
    assertThat(revisions.take(Stores.ORDERS, 5, SECOND)).isEqualTo(OptionalLong.of(50));
    assertThat(revisions.take(Stores.ORDERS, 5, SECOND)).isEmpty();
    revisions.read(Stores.ORDERS, 5, 50, 0);
    assertThat(revisions.take(Stores.ORDERS, 6, SECOND)).isEmpty();
    revisions.read(Stores.ORDERS, 5, 50, 0);
    assertThat(revisions.take(Stores.ORDERS, 5, 3 * SECOND)).isEmpty();
    revisions.read(Stores.ORDERS, 5, 50, 0);
    for (int i = 0; i < Revisions.MAX; i++) {
      revisions.read(new ElectionName("other-" + i), 5, 50, 0);
    }
    assertThat(revisions.take(Stores.ORDERS, 5, SECOND)).isEmpty();
  }
}

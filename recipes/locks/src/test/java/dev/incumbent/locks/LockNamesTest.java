package dev.incumbent.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.incumbent.Incumbent;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.test.TestCoordinator;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LockNamesTest {
  /** The expected numbers are from zlib's CRC-32. */
  @Test
  void k3_mapsKeysToFixedElections() {
    assertThat(election("123456789")).isEqualTo("orders/lock/38");
    assertThat(election("Zoë")).isEqualTo("orders/lock/42");
    assertThat(List.of(42, 42L, (short) 42, (byte) 42, BigInteger.valueOf(42), "42"))
        .allSatisfy(key -> assertThat(election(key)).isEqualTo("orders/lock/136"));
    assertThat(LockNames.keyText(DayOfWeek.MONDAY)).isEqualTo("MONDAY");
    assertThat(LockNames.keyText(new UUID(10, 11)))
        .isEqualTo("00000000-0000-000a-0000-00000000000b");
  }

  @Test
  void k3_rejectsKeysWithoutAFixedText() {
    for (Object key : Arrays.asList(null, "", new Object(), 1.0, BigDecimal.ONE, new byte[1])) {
      assertThatIllegalArgumentException().isThrownBy(() -> LockNames.keyText(key));
    }
  }

  @Test
  void recognizesOnlyTheElectionsOfAGroup() {
    assertThat(LockNames.parse("a/b/lock/255")).contains(new LockNames.Stripe("a/b", 255, false));
    assertThat(List.of("a/lock/256", "a/lock/01", "/lock/1", "a/lock/", "a/lock/1/b"))
        .allSatisfy(name -> assertThat(LockNames.parse(name)).isEmpty());
  }

  @Test
  void showsTheStartOfAnyKey() {
    assertThat(LockNames.findKey(LockNames.metadata("a] [b\n%+ é"))).contains("a] [b\n%+ é");
    assertThat(LockNames.findKey(LockNames.metadata("€".repeat(5_000)))).contains("€".repeat(66));
    assertThat(LockNames.findKey(Bytes.utf8("[job lock=1 key=%z]"))).isEmpty();
  }

  @Test
  void k9_marksHeldAndIdleElectionsAsLocks() throws Exception {
    try (TestCoordinator coordinator = TestCoordinator.start()) {
      Incumbent replica = coordinator.connect();
      Locks orders = Locks.builder(replica, "orders").build();

      ElectionView held = orders.call("a] b", Duration.ZERO, _ -> view(replica, orders));
      replica.close();
      ElectionView idle = view(coordinator.connect(), orders);

      assertThat(LockNames.findKey(held.holder().orElseThrow().metadata())).contains("a] b");
      assertThat(JobRecord.isLock(held)).isTrue();
      assertThat(idle.holder()).isEmpty();
      assertThat(JobRecord.isLock(idle)).isTrue();
    }
  }

  private static ElectionView view(Incumbent replica, Locks orders) {
    return replica
        .coordinator()
        .elections()
        .find(orders.electionOf("a] b"), Freshness.LINEARIZABLE)
        .join()
        .value()
        .orElseThrow()
        .view();
  }

  private static String election(Object key) {
    return LockNames.stripeOf("orders", LockNames.keyText(key)).election().value();
  }
}

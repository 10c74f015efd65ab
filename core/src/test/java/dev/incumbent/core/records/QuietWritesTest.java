package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which writes send no notification, and that only observers notice (K-14). */
final class QuietWritesTest {
  private static final long POLL_MILLIS = 1_000;

  private final StoreWorld world = new StoreWorld();
  private ElectionName election = StoreWorld.ELECTION;
  private StoreClient holder;
  private StoreClient other;

  @BeforeEach
  void start() {
    world.saysThatItPushes(POLL_MILLIS);
    holder = world.client("a");
    other = world.client("b");
    holder.usesHints();
    holder.open();
    other.open();
    holder.renewEvery(0);
  }

  private void acquire(String candidate) {
    holder.campaign(election, candidate, 0, false);
    world.run(5);
    holder.request(new Operation.ReportPromoted(election, holder.token()));
  }

  private void release() {
    holder.request(
        new Operation.Release(election, holder.token(), EndReason.RESIGNED, Optional.empty(), ""));
    world.run(10);
  }

  @ParameterizedTest
  @CsvSource({"orders, a#lock, 0", "job/export, a, 2", "orders, a, 3"})
  void onlyALockIsQuiet(String name, String candidate, long notifications) {
    election = new ElectionName(name);
    acquire(candidate);
    release();

    assertThat(holder.holds()).isEmpty();
    assertThat(world.notifications()).isEqualTo(notifications);
  }

  @Test
  void longHoldNotifiesItsReportAndItsRelease() {
    acquire("a#lock");
    world.run(110);
    assertThat(world.notifications()).isOne();

    release();

    assertThat(world.notifications()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void releaseWakesAWaiterWhetherOrNotTheHolderKnewIt(boolean knew) {
    acquire("a#lock");
    world.notifies(knew);
    other.campaign("b#lock");
    world.run(6);
    world.notifies(true);

    release();

    assertThat(other.holds()).isPresent();
  }

  @Test
  void revocationIsNoEchoOfTheGrantAndItsEndNotifies() {
    acquire("a#lock");
    other.request(new Operation.Revoke(election, holder.token()));
    world.run(8);
    assertThat(holder.withdrawn()).isPresent();

    release();

    assertThat(world.notifications()).isEqualTo(holder.writes() - 1 + other.writes());
  }

  @Test
  void observerLearnsOfAQuietHoldAtItsNextPoll() {
    other.renewEvery(0);
    other.send(new ClientMessage.Observe(1, List.of(election), Optional.empty()));
    world.run(10);
    other.told.clear();
    acquire("a#lock");
    release();
    assertThat(other.told).isEmpty();

    world.run(POLL_MILLIS);

    assertThat(other.told.toString()).contains("a#lock", "RESIGNED");
  }
}

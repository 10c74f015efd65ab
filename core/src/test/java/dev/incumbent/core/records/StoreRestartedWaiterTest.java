package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Revocation;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** L-4: a campaign drops the waiters of its name from an earlier process on its host. */
final class StoreRestartedWaiterTest {
  private static final String BEFORE = "pod/1/100/a";
  private static final String AFTER = "pod/1/200/b";

  private final StoreWorld world = new StoreWorld();
  private final StoreClient leader = candidate("leader", "first/1/100/a");

  private StoreClient candidate(String name, String incarnation) {
    return candidate(name, incarnation, false);
  }

  private StoreClient candidate(String name, String incarnation, boolean onlyIfVacant) {
    StoreClient client = world.client(incarnation);
    client.open();
    client.request(
        new Operation.Campaign(
            StoreWorld.ELECTION,
            new CandidateName(name),
            0,
            Revocation.AFTER_LEASE,
            List.of(),
            incarnation,
            Bytes.EMPTY,
            onlyIfVacant,
            0));
    world.run(100);
    return client;
  }

  private List<String> queue() {
    return world.view().queue().stream().map(it -> it.incarnation()).toList();
  }

  @Test
  void l4_aRestartedStandbyWaitsForNoTurnOfItsFormerProcess() {
    candidate("standby", BEFORE).stop();
    StoreClient restarted = candidate("standby", AFTER);
    assertThat(queue()).containsExactly(AFTER);

    leader.release(leader.token(), EndReason.RESIGNED, Optional.empty());
    world.run(2 * StoreWorld.POLL_MILLIS);
    assertThat(restarted.holds()).isPresent();
  }

  @Test
  void aLiveWaiterRejoinsOnce() {
    StoreClient live = candidate("standby", BEFORE);
    StoreClient later = candidate("standby", AFTER);
    world.run(2 * StoreWorld.TTL_MILLIS);

    assertThat(queue()).containsExactly(AFTER, BEFORE);
    assertThat(live.writes() + later.writes()).isEqualTo(3);
  }

  @Test
  void aRejectedAttemptCostsALiveWaiterNothing() {
    candidate("standby", BEFORE);
    candidate("other", "other/1/100/a");
    StoreClient attempt = candidate("standby", AFTER, true);
    world.run(2 * StoreWorld.TTL_MILLIS);

    assertThat(queue()).containsExactly(BEFORE, "other/1/100/a");
    assertThat(attempt.writes()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "other, pod/1/200/b",
    "standby, other/1/200/b",
    "standby, pod/1/100/b",
    "standby, pod/2/50/b",
    "standby, unknown"
  })
  void noOtherCampaignDropsAWaiter(String name, String incarnation) {
    candidate("standby", BEFORE).stop();
    candidate(name, incarnation);
    assertThat(queue()).containsExactly(BEFORE, incarnation);
  }

  @Test
  void s2_aLeaderIsNotDropped() {
    StoreClient namesake = candidate("leader", "first/1/200/b");
    assertThat(namesake.holds()).isEmpty();
    assertThat(world.record().endOf(leader.token())).isEmpty();
  }
}

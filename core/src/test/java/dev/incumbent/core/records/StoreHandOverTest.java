package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.EndReason;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a planned hand-over costs on a store that pushes changes (L-4). */
final class StoreHandOverTest {
  private static final long SUCCESSOR_WINDOW_MILLIS = 100;
  private static final long CALL_MILLIS = 10;

  private final StoreWorld world = new StoreWorld();
  private StoreClient old;
  private StoreClient next;

  @BeforeEach
  void start() {
    world.saysThatItPushes(1_000);
    old = candidate("old");
    next = candidate("next");
  }

  private StoreClient candidate(String name) {
    StoreClient client = world.client(name);
    client.open();
    client.campaign(name);
    world.run(50);
    client.callsTake(CALL_MILLIS);
    return client;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void l4_theSuccessorNeedsOneReadAndOneWrite(boolean closes) {
    long writes = next.writes();
    old.release(old.token(), EndReason.RESIGNED, Optional.empty());
    if (closes) {
      old.close();
    } else {
      old.campaign("old");
    }

    world.run(3 * CALL_MILLIS);

    assertThat(next.holds()).isPresent();
    assertThat(next.writes() - writes).isEqualTo(1);
    world.run(3 * CALL_MILLIS);
    assertThat(world.record().candidatesOf(old.session())).hasSize(closes ? 0 : 1);
  }

  @Test
  void theOldLeaderWaitsOnlyBrieflyForASuccessorThatIsDead() {
    next.stop();
    old.release(old.token(), EndReason.RESIGNED, Optional.empty());
    long request = old.campaign("old");

    world.run(SUCCESSOR_WINDOW_MILLIS + 3 * CALL_MILLIS);

    assertThat(old.answer(request)).isPresent();
  }
}

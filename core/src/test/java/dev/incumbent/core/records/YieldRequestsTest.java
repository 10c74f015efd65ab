package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.EndReason;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a request for a turn defers, and for how long (K-4). */
final class YieldRequestsTest {
  private final StoreWorld world = new StoreWorld();
  private StoreClient near;
  private StoreClient far;

  @BeforeEach
  void start() {
    world.saysThatItPushes(1_000);
    near = world.client("near");
    far = world.client("far");
    near.open();
    far.open();
    near.campaign("near");
    world.run(10);
  }

  private void farRequests() {
    String text = far.session().high() + " " + far.session().low() + " 0 " + StoreWorld.ELECTION;
    near.on(new StoreEvent.YieldRequested(text));
  }

  private void release(StoreClient client) {
    client.release(client.token(), EndReason.RESIGNED, Optional.empty());
    world.run(10);
  }

  private void nearCycles(int times) {
    for (int i = 0; i < times; i++) {
      if (near.holds().isPresent()) {
        release(near);
        near.campaign("near");
      }
      world.run(10);
    }
  }

  @Test
  void repeatedRequestsDeferACampaignForAtMostHalfASecond() {
    release(near);
    farRequests();
    near.campaign("near");
    world.run(490);
    farRequests();
    assertThat(near.holds()).isEmpty();

    world.run(20);

    assertThat(near.holds()).isPresent();
  }

  @Test
  void campaignContinuesOnceTheRequesterHasJoined() {
    release(near);
    farRequests();
    long campaign = near.campaign("near");
    world.run(100);
    far.campaign("far");
    world.run(20);

    assertThat(far.holds()).isPresent();
    assertThat(near.answer(campaign)).isPresent();
  }

  @Test
  void requestThatWasServedUnseenDefersNothing() {
    release(near);
    farRequests();
    far.campaign("far");
    world.run(10);
    release(far);

    near.campaign("near");
    world.run(10);

    assertThat(near.holds()).isPresent();
  }

  @Test
  void neverDefersARenewalOrARelease() {
    farRequests();
    long campaign = near.campaign("second");
    long renewal = near.renew();
    world.run(10);
    assertThat(near.renewed()).isEqualTo(renewal);
    assertThat(near.answer(campaign)).isEmpty();

    release(near);

    assertThat(world.view().history()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1 2 0", "1 2 0 ", "a b c orders", "1 2 0 another election"})
  void ignoresOtherText(String text) {
    near.on(new StoreEvent.YieldRequested(text));

    nearCycles(1);

    assertThat(near.holds()).isPresent();
  }

  @Test
  void distantSessionClosesWhileTheRecordIsBusy() {
    far.campaign("far");
    world.run(10);
    nearCycles(1);
    release(far);
    far.callsTake(60);

    far.close();
    nearCycles(60);

    assertThat(far.told).last().isInstanceOf(ServerMessage.SessionGone.class);
    assertThat(world.record().knows(far.session())).isFalse();
    assertThat(near.wire().yieldRequests()).isZero();
  }

  @Test
  void sendsAtMostTenRequestsASecondIfNoClientYields() {
    world.notifies(false);
    far.callsTake(20);
    far.campaign("far");

    nearCycles(50);

    assertThat(far.wire().yieldRequests()).isBetween(5L, 10L);
  }
}

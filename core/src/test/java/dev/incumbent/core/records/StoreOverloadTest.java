package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Revocation;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A slow store delays work, but neither multiplies it nor costs a leadership. */
@Tag("simulation")
final class StoreOverloadTest {
  private static final int RUNS = 300;

  private final StoreWorld world = new StoreWorld();
  private final StoreClient client = leader();
  private int seen;
  private int completed;

  private StoreClient leader() {
    world.saysThatItPushes(1_000);
    StoreClient leader = world.client("leader");
    leader.open();
    leader.asksAgain();
    leader.campaign("leader");
    world.run(StoreWorld.TTL_MILLIS);
    return leader;
  }

  /** Campaigns in many elections at once, and releases each as soon as it is granted. */
  private long millisForBurst(int runs) {
    for (int i = 0; i < runs; i++) {
      client.request(
          new Operation.Campaign(
              new ElectionName("job" + i),
              new CandidateName("leader"),
              0,
              Revocation.AFTER_LEASE,
              List.of(),
              "",
              Bytes.EMPTY,
              false,
              0));
    }
    return millisUntil(() -> completed == runs);
  }

  /** Lets time pass, and checks that the lease never lapses. */
  private long millisUntil(BooleanSupplier done) {
    long start = world.nowMillis();
    while (!done.getAsBoolean()) {
      world.run(1);
      for (; seen < client.told.size(); seen++) {
        if (client.told.get(seen) instanceof ServerMessage.Event event) {
          react(event.event());
        }
      }
      assertThat(client.hasLease()).as("the lease is valid").isTrue();
      assertThat(world.nowMillis() - start).isLessThan(120_000);
    }
    return world.nowMillis() - start;
  }

  private void react(SessionEvent event) {
    if (event instanceof SessionEvent.Granted it && !it.election().equals(StoreWorld.ELECTION)) {
      client.request(
          new Operation.Release(
              it.election(), it.token(), EndReason.RESIGNED, Optional.empty(), ""));
    } else if (event instanceof SessionEvent.Ended) {
      completed++;
    }
  }

  private void slowDownAfterAFastBurst() {
    millisForBurst(RUNS);
    world.run(StoreWorld.TTL_MILLIS);
    client.wire().usesOneConnection();
    client.callsTake(10);
  }

  private void list(long id) {
    client.send(new ClientMessage.Read(id, new Query.Elections("job", "", RUNS), false));
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 10, 20})
  void callsPerRunDoNotGrowWithLatency(long latencyMillis) {
    client.wire().usesOneConnection();
    client.callsTake(latencyMillis);
    long before = client.wire().calls();

    long millis = millisForBurst(RUNS);

    long unrelated = 2 * (millis / StoreWorld.TIMINGS.renewal().toMillis() + 1);
    assertThat(client.wire().calls() - before - unrelated).isLessThanOrEqualTo(41 * RUNS / 10);
    assertThat(client.wire().timeouts()).isZero();
  }

  @Test
  void aSlowStoreThatServesCallsInParallelGetsManyAtATime() {
    client.callsTake(150);
    assertThat(millisForBurst(1_000)).isLessThan(30 * 150);
  }

  @Test
  void aLongListingDelaysNoRenewal() {
    slowDownAfterAFastBurst();

    list(1);

    millisUntil(() -> !client.all(ServerMessage.ReadAnswer.class).isEmpty());
    assertThat(client.wire().timeouts()).isZero();
  }

  @Test
  void readsThatHaveWaitedFiveSecondsFailWithoutACall() {
    slowDownAfterAFastBurst();
    long before = client.wire().reads();

    for (int id = 1; id <= 10; id++) {
      list(id);
    }

    millisUntil(() -> client.all(ServerMessage.ReadFailed.class).size() == 9);
    assertThat(client.wire().reads() - before).isLessThan(2 * RUNS);
  }
}

package dev.incumbent.core.records;

import static dev.incumbent.core.records.StoreWorld.ELECTION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.codec.WireFormat;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.core.session.ClockReading;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.FailureCode;
import dev.incumbent.session.SessionId;
import dev.incumbent.store.StoreCapabilities;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the private node rejects because of its store's limits or identity. */
final class StoreLimitsTest {
  private final StoreWorld world = new StoreWorld();

  @Test
  void rejectsATtlBelowTheStoresSmallestLease() {
    var capabilities = new StoreCapabilities(false, Duration.ofMillis(20), Duration.ofSeconds(3));
    ClockReading now = new ClockReading(0, 0);
    var host = new RecordCoordinator("store", capabilities, Duration.ofSeconds(1), () -> 7, now);

    var open = new ClientMessage.Open(new SessionId(1, 1), 1, 2_999, "a");
    var reply = (StoreAction.Send) host.on(new StoreEvent.Received(1, open), now).getFirst();

    assertThat(((ServerMessage.OpenRefused) reply.message()).failure().allowed())
        .startsWith("3000 to ");
  }

  @Test
  void rejectsAClientThatKnowsAnotherCluster() {
    StoreClient client = world.client("a");

    client.send(new ClientMessage.Hello(WireFormat.VERSION, Optional.of("another")));
    world.run(3);

    assertThat(client.last(ServerMessage.Refused.class).failure().code())
        .isEqualTo(FailureCode.REJECTED);
    assertThat(client.all(ServerMessage.Welcome.class)).isEmpty();
  }

  @Test
  void rejectsMoreThanAThousandSubscriptions() {
    StoreClient client = world.client("a");
    client.open();

    for (int id = 1; id <= 1_001; id++) {
      client.send(new ClientMessage.Observe(id, List.of(ELECTION), Optional.empty()));
    }

    assertThat(client.all(ServerMessage.ReadFailed.class))
        .extracting(ServerMessage.ReadFailed::id)
        .containsExactly(1_001L);
  }

  @Test
  void s1_rewritesADeletedRecordWithoutTheCampaignThatDoesNotFit() {
    world.saysThatItTakes(65_536);
    world.takes(65_536);
    StoreClient client = world.client("a");
    client.open();
    int candidates = 0;
    while (!isRejected(client, "c" + candidates)) {
      candidates++;
    }
    world.put(Optional.empty());

    assertThat(isRejected(client, "one too many")).isTrue();
    assertThat(world.view().queue()).hasSizeGreaterThanOrEqualTo(candidates - 1);
  }

  /** Campaigns with the largest metadata. */
  private boolean isRejected(StoreClient client, String candidate) {
    Bytes metadata = Bytes.copyOf(new byte[4_096]);
    CandidateName name = new CandidateName(candidate);
    long campaign =
        client.request(
            new Operation.Campaign(
                ELECTION, name, 0, Revocation.AFTER_LEASE, List.of(), "", metadata, false, 0));
    world.run(20);
    return client.answer(campaign).orElseThrow() instanceof OperationResult.Failed;
  }
}

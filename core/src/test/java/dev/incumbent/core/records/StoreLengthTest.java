package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Revocation;
import dev.incumbent.session.SessionId;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A record fits its storage: who stands can renew and give back, and who would not fit is told. */
final class StoreLengthTest {
  private static final int LEAST = StoreCapabilities.LEAST_BODY_BYTES;

  private final StoreWorld world = new StoreWorld();

  /** As long as may be: its names, its incarnation, what it shows, and fences of its own. */
  private Operation.Campaign lavish(int number, int metadataBytes) {
    String name = "%0255d".formatted(number);
    return new Operation.Campaign(
        StoreWorld.ELECTION,
        new CandidateName(name),
        0,
        Revocation.AFTER_LEASE,
        List.of("ledger " + name.substring(10), "mail " + name.substring(10)),
        "i".repeat(384),
        Bytes.copyOf(new byte[metadataBytes]),
        false,
        100);
  }

  private StoreClient enter(int number, int metadataBytes) {
    StoreClient client = world.client("%0255d".formatted(number));
    client.open();
    client.request(lavish(number, metadataBytes));
    world.run(20);
    return client;
  }

  /** Enters one after another until one is refused; the holder, then the queue. */
  private List<StoreClient> fill(int metadataBytes) {
    List<StoreClient> standing = new ArrayList<>();
    while (true) {
      StoreClient next = enter(standing.size(), metadataBytes);
      if (next.answer(1).isEmpty()) {
        // It calls the roll, and every waiter rejoins.
        world.run(300);
      }
      if (!next.answer(1).equals(Optional.of(new OperationResult.Done()))) {
        assertThat(next.answer(1).orElseThrow().toString())
            .contains("REJECTED", "up to " + LEAST + " bytes", "fewer candidates");
        next.close();
        List<SessionId> turns = world.record().turns();
        assertThat(turns).as("the waiters after the roll call").hasSize(standing.size() - 1);
        standing.sort(Comparator.comparingInt(it -> turns.indexOf(it.session())));
        return standing;
      }
      standing.add(next);
    }
  }

  /** Each leads in turn; what it says as it gives up is as long as may be. */
  private void everybodyLeads(List<StoreClient> standing) {
    for (StoreClient leader : standing) {
      world.run(StoreWorld.TTL_MILLIS);
      assertThat(leader.isValid()).as("that the next one leads, and renews").isTrue();
      leader.release(leader.token(), EndReason.PROMOTION_FAILED, Optional.empty(), "d".repeat(255));
    }
  }

  @Test
  void s5_everyCandidateCanRenewAndReleaseWhenTheRecordIsFull() {
    world.saysThatItTakes(LEAST);
    world.takes(LEAST);
    List<StoreClient> standing = fill(4_096);
    assertThat(standing).hasSizeGreaterThan(5);
    standing.getFirst().request(new Operation.UpdateMetadata(StoreWorld.ELECTION, name(0), LONG));
    everybodyLeads(standing);
  }

  @Test
  void neverLeadsWithARestoredCampaignThatThereIsNoRoomToReplace() {
    world.saysThatItTakes(LEAST);
    List<StoreClient> candidates = fill(0);
    StoreClient holder = candidates.get(0);
    StoreClient next = candidates.get(1);
    CandidateName name = world.view().queue().getFirst().candidate();
    Optional<StoredRecord> full = world.stored();
    candidates.subList(2, candidates.size()).forEach(StoreClient::close);
    world.run(500);
    next.request(new Operation.Cancel(StoreWorld.ELECTION, name));
    next.request(lavish(Integer.parseInt(name.value()), LONG.length()));
    world.run(50);
    world.put(full);
    world.run(100);
    holder.release(holder.token(), EndReason.RESIGNED, Optional.empty());
    world.run(2 * StoreWorld.TTL_MILLIS);

    assertThat(next.isValid()).isTrue();
    assertThat(world.view().holder().orElseThrow().metadata()).isEqualTo(LONG);
  }

  private static final Bytes LONG = Bytes.copyOf(new byte[4_096]);

  private static CandidateName name(int number) {
    return new CandidateName("%0255d".formatted(number));
  }

  @Test
  @Tag("simulation")
  @Tag("ci")
  void s4_claimsEveryFenceOfCrashedLeadersWhenTheRecordIsFull() {
    world.saysThatItTakes(LEAST);
    world.takes(LEAST);
    List<StoreClient> standing = fill(0);
    assertThat(standing).hasSizeGreaterThan(12);
    List<StoreClient> crashed = standing.subList(0, 6);
    for (StoreClient leader : crashed) {
      assertThat(leader.holds()).isPresent();
      leader.stop();
      world.run(2 * StoreWorld.TTL_MILLIS + 500);
    }
    assertThat(standing.get(6).holds().orElseThrow().fencesToClaim()).hasSize(2 * 7);
  }

  @Test
  void forgetsNothingThatFits() {
    world.saysThatItTakes(LEAST);
    StoreClient leader = enter(0, 0);
    leader.release(leader.token(), EndReason.RESIGNED, Optional.empty());
    world.run(50);
    assertThat(world.record().eventsAfter(0).orElseThrow()).hasSize(3);
    assertThat(world.view().history()).hasSize(1);
  }

  /** Nobody who stands is thrown out, nobody stops renewing, and what is there may get shorter. */
  @Test
  void clientsWithDifferentSizeLimitsShareARecord() {
    world.saysThatItTakes(LEAST);
    StoreClient leader = enter(0, 0);
    world.saysThatItTakes(StoreCapabilities.DEFAULT_BODY_BYTES);
    List<StoreClient> lavish = new ArrayList<>();
    for (int i = 1; i <= 14; i++) {
      lavish.add(enter(i, 4_096));
    }
    world.run(2 * StoreWorld.TTL_MILLIS);
    assertThat(world.record().encode().length()).isGreaterThan(LEAST);
    assertThat(leader.isValid()).isTrue();
    assertThat(world.view().queue()).hasSize(14);
    leader.request(new Operation.UpdateMetadata(StoreWorld.ELECTION, name(0), LONG));
    world.run(50);
    assertThat(leader.answer(2).orElseThrow()).isInstanceOf(OperationResult.Failed.class);
    leader.release(leader.token(), EndReason.RESIGNED, Optional.empty());
    world.run(200);
    assertThat(lavish.getFirst().isValid()).isTrue();
    assertThat(world.view().queue()).hasSize(13);
  }
}

package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.EndReason;
import dev.incumbent.fencing.FencingToken;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A removed election leaves a short record behind, which keeps its last token. */
final class StoreRemovalTest {
  private static final Operation REMOVE = new Operation.Remove(StoreWorld.ELECTION);

  private final StoreWorld world = new StoreWorld();
  private final StoreClient one = world.client("one");
  private final StoreClient operator = world.client("operator");

  private Answer.Elections list() {
    operator.send(new ClientMessage.Read(5, new Query.Elections("", "", 1), false));
    world.run(20);
    return (Answer.Elections) operator.last(ServerMessage.ReadAnswer.class).answer();
  }

  @Test
  void s1_keepsTheLastTokenAndNothingElse() {
    one.open();
    one.campaign("a");
    operator.open();
    world.run(50);
    long early = operator.request(REMOVE);
    world.run(50);
    assertThat(operator.answer(early).orElseThrow().toString())
        .contains("REJECTED", "'a' leads it");
    one.release(one.token(), EndReason.RESIGNED, Optional.empty());
    world.run(50);
    assertThat(list().views()).hasSize(1);
    long removed = operator.request(REMOVE);
    world.run(50);
    assertThat(operator.answer(removed)).contains(new OperationResult.Done());
    assertThat(list().views()).isEmpty();
    assertThat(list().more()).isFalse();
    assertThat(world.stored().orElseThrow().body().length()).isLessThan(300);
    assertThat(world.record().encode().toArray()[0])
        .as("what every version reads")
        .isEqualTo((byte) 1);
    one.campaign("a");
    world.run(50);
    assertThat(one.token()).isEqualTo(new FencingToken(2));
  }

  /** Who saw the record before takes what is left for what follows it, and not for an old copy. */
  @Test
  void noClientRecreatesARemovedElection() {
    StoreClient follower = world.client("follower");
    one.open();
    one.campaign("a");
    follower.open();
    follower.campaign("b");
    world.run(100);
    follower.request(new Operation.Cancel(StoreWorld.ELECTION, new CandidateName("b")));
    one.release(one.token(), EndReason.RESIGNED, Optional.empty());
    operator.open();
    world.run(100);
    operator.request(REMOVE);
    world.run(2 * StoreWorld.TTL_MILLIS);
    assertThat(world.record().view()).isEmpty();
    follower.campaign("b");
    world.run(100);
    assertThat(follower.token()).isEqualTo(new FencingToken(2));
    assertThat(follower.logged).isEmpty();
  }
}

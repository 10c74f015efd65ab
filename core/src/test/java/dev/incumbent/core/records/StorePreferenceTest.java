package dev.incumbent.core.records;

import static dev.incumbent.core.records.StoreWorld.ELECTION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.records.StoreWire.Fate;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.store.StoredRecord;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A preference that changes nothing is answered from a read. The holder has the priority 0. */
final class StorePreferenceTest extends QuiescentWorld {
  private static final OperationResult DONE = new OperationResult.Done();

  private StoreClient waiting(int priority) {
    StoreClient standby = open("standby");
    standby.campaign("standby", priority, false);
    world.run(20);
    return standby;
  }

  private static long prefer(StoreClient standby, Optional<FencingToken> against) {
    return standby.request(new Operation.Prefer(ELECTION, new CandidateName("standby"), against));
  }

  private Optional<OperationResult> answer(StoreClient standby, Optional<FencingToken> against) {
    long request = prefer(standby, against);
    world.run(30);
    return standby.answer(request);
  }

  private OperationResult noted() {
    return new OperationResult.Noted(holder.token());
  }

  private boolean isAskedToHandOver() {
    return record(ELECTION).heldBy(holder.session()).orElseThrow().handover().isPresent();
  }

  @Test
  void leavesTheHolderQuiescentIfItsPriorityIsNotLower() {
    StoreClient standby = waiting(0);
    quiesce();
    long writes = standby.writes();
    long reads = standby.wire().reads();

    assertThat(answer(standby, Optional.empty())).contains(DONE);

    assertThat(standby.writes()).isEqualTo(writes);
    assertThat(standby.wire().reads()).isEqualTo(reads + 1);
    assertThat(isQuiescent(ELECTION)).isTrue();
    assertThat(heartbeat().ended()).isFalse();
  }

  @Test
  void writesOnlyTheFirstRequestForAHandOver() {
    StoreClient standby = waiting(1);
    long writes = standby.writes();

    assertThat(answer(standby, Optional.empty())).contains(noted());
    assertThat(standby.writes()).isEqualTo(writes);

    assertThat(answer(standby, Optional.of(holder.token()))).contains(noted());
    assertThat(isAskedToHandOver()).isTrue();

    assertThat(answer(standby, Optional.of(holder.token()))).contains(noted());
    assertThat(standby.writes()).isEqualTo(writes + 1);
  }

  @Test
  void writesIfReadsMayBeStale() {
    world.saysThatReadsMayBeStale();
    StoreClient standby = waiting(0);
    long writes = standby.writes();

    assertThat(answer(standby, Optional.empty())).contains(DONE);
    assertThat(standby.writes()).isEqualTo(writes + 1);
  }

  /** The read in flight shows a pause, which is over when the request arrives. */
  @Test
  void doesNotAnswerFromAReadThatWasSentBeforeTheRequest() {
    StoreClient standby = waiting(1);
    holder.request(new Operation.Operate(ELECTION, new OperatorAct.Pause()));
    world.run(20);
    standby.wire().readsTake(ELECTION, 40);
    standby.on(new StoreEvent.Changed(ELECTION));
    standby.misses(_ -> true);
    world.run(22);
    holder.request(new Operation.Operate(ELECTION, new OperatorAct.Resume()));
    world.run(5);

    long request = prefer(standby, Optional.of(holder.token()));
    world.run(20);
    assertThat(standby.answer(request)).isEmpty();

    world.run(60);
    assertThat(standby.answer(request)).contains(noted());
    assertThat(isAskedToHandOver()).isTrue();
  }

  @Test
  void stillWritesARepeatedPause() {
    StoreClient standby = waiting(0);
    for (int i = 0; i < 2; i++) {
      long index = record(ELECTION).index();
      long request = standby.request(new Operation.Operate(ELECTION, new OperatorAct.Pause()));
      world.run(30);

      assertThat(standby.answer(request)).contains(DONE);
      assertThat(record(ELECTION).lastWriteOf(standby.session())).isGreaterThan(index);
    }
  }

  @Test
  void answersAHandOverWhoseReplyWasLostWithoutAnotherWrite() {
    StoreClient standby = waiting(1);
    long writes = standby.writes();
    standby.fate(Fate.LOST);

    long request = prefer(standby, Optional.of(holder.token()));
    world.run(300);

    assertThat(standby.answer(request)).contains(noted());
    assertThat(isAskedToHandOver()).isTrue();
    assertThat(standby.writes()).isEqualTo(writes + 1);
  }

  @Test
  void readsAgainIfTheReplyToItsReadIsLost() {
    StoreClient standby = waiting(0);
    quiesce();
    long writes = standby.writes();
    standby.fate(Fate.LOST);

    long request = prefer(standby, Optional.empty());
    world.run(3);
    assertThat(standby.answer(request)).isEmpty();

    world.run(300);
    assertThat(standby.answer(request)).contains(DONE);
    assertThat(standby.writes()).isEqualTo(writes);
  }

  @Test
  void repairsARollbackThatItsReadShows() {
    StoreClient standby = waiting(0);
    Optional<StoredRecord> old = world.stored();
    long index = record(ELECTION).index();
    world.run(2 * RENEWAL_MILLIS);
    holder.stop();
    world.put(old);

    assertThat(answer(standby, Optional.empty())).contains(DONE);

    assertThat(standby.logged).anyMatch(it -> it.contains("rolled back"));
    assertThat(record(ELECTION).hasAnswer(standby.session(), 2)).isTrue();
    assertThat(record(ELECTION).lastWriteOf(standby.session())).isGreaterThan(index);
  }
}

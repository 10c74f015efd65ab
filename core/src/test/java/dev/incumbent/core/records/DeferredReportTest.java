package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionEvent.Kind;
import dev.incumbent.election.EndReason;
import dev.incumbent.fencing.FencingToken;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** When the report of a lock's promotion shares the write of its release. */
final class DeferredReportTest {
  private static final String LOCK = "a#lock";

  private final StoreWorld world = new StoreWorld();
  private StoreClient holder;

  @BeforeEach
  void start() {
    world.saysThatItPushes(1_000);
    holder = world.client("a");
    holder.open();
  }

  private long promote(StoreClient client, String candidate) {
    client.campaign(candidate);
    for (int i = 0; i < 2 * StoreWorld.TTL_MILLIS && client.holds().isEmpty(); i++) {
      world.run(1);
    }
    long report = client.request(new Operation.ReportPromoted(StoreWorld.ELECTION, client.token()));
    world.run(10);
    return report;
  }

  private long release() {
    return holder.release(holder.token(), EndReason.RESIGNED, Optional.empty());
  }

  private boolean isPromoted() {
    return world.view().holder().orElseThrow().promoted();
  }

  @ParameterizedTest
  @EnumSource(names = {"DONE", "LOST", "DROPPED", "LATE", "UNAVAILABLE"})
  void s9_shortHoldTakesTwoWritesWhateverHappensToTheSecond(StoreWire.Fate fate) {
    holder.asksAgain();
    long report = promote(holder, LOCK);
    holder.fate(fate);

    long release = release();
    world.run(1_000);

    assertThat(holder.answer(report)).contains(new OperationResult.Done());
    assertThat(holder.answer(release)).contains(new OperationResult.Done());
    assertThat(world.record().index()).isEqualTo(2);
    assertThat(world.record().eventsAfter(0).orElseThrow())
        .extracting(ElectionEvent::kind)
        .containsExactly(Kind.JOINED, Kind.GRANTED, Kind.PROMOTED, Kind.ENDED);
  }

  @Test
  void longHoldIsReportedBeforeTheClientCountsTheReplyAsLate() {
    long report = promote(holder, LOCK);
    assertThat(isPromoted()).isFalse();

    world.run(StoreWorld.TTL_MILLIS / 50);

    assertThat(isPromoted()).isTrue();
    assertThat(holder.answer(report)).isPresent();
  }

  @Test
  void serviceReportsImmediately() {
    promote(holder, "service");

    assertThat(isPromoted()).isTrue();
  }

  @Test
  void renewalDoesNotWaitAndCarriesTheReport() {
    promote(holder, LOCK);

    long renewal = holder.renew();
    world.run(3);

    assertThat(holder.renewed()).isEqualTo(renewal);
    assertThat(isPromoted()).isTrue();
  }

  @Test
  void otherRequestDoesNotWaitBehindTheReport() {
    promote(holder, LOCK);

    long update =
        holder.request(
            new Operation.UpdateMetadata(
                StoreWorld.ELECTION, new CandidateName(LOCK), Bytes.utf8("x")));
    world.run(6);

    assertThat(holder.answer(update)).isPresent();
  }

  @Test
  void rejectedReleaseDoesNotRejectTheReport() {
    long report = promote(holder, LOCK);

    long release = holder.release(holder.token(), EndReason.ABANDONED, Optional.empty());
    world.run(10);

    assertThat(holder.answer(report)).contains(new OperationResult.Done());
    assertThat(holder.answer(release)).containsInstanceOf(OperationResult.Failed.class);
  }

  @Test
  void s4_holderThatCrashesBeforeItsReportIsAPredecessor() {
    promote(holder, LOCK);
    FencingToken token = holder.token();
    holder.stop();
    StoreClient next = world.client("b");
    next.open();

    promote(next, "b#lock");

    assertThat(next.holds().orElseThrow().predecessors())
        .singleElement()
        .matches(it -> it.token().equals(token));
    assertThat(isPromoted()).as("a report that clears predecessors does not wait").isTrue();
  }
}

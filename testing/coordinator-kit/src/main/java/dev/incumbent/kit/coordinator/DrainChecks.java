package dev.incumbent.kit.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.AsyncLeaderTask;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** S-5 and L-4: orderly ends of a leadership, and what happens when the work overruns. */
abstract class DrainChecks extends PromotionChecks {
  private static final Duration SHORT_DRAIN = Duration.ofMillis(200);

  @Test
  public final void s5_releasesOnlyAfterTheWorkHasReturned() throws Exception {
    WorkGate gate = gate();
    Contender first = contender("first", l -> gate.passStubbornly());
    Candidacy candidacy = campaign(client("one"), first);
    Leadership held = awaitLead(first, 1);
    Contender next = contender("next");
    Coordinator other = client("two");
    queueUp(other, next);
    CompletableFuture<Boolean> closing = begin(candidacy::close);
    until("the stop signal is set", () -> held.stopSignal().cause().isPresent());
    giveTheChance(() -> !next.led().isEmpty() || closing.isDone());
    assertThat(next.led()).as("leaderships that started before the work had returned").isEmpty();
    assertThat(closing).as("close() before the work had returned").isNotDone();
    gate.open();
    answer("the call to close()", closing);
    awaitLead(next, 1);
    assertThat(held.stopSignal().cause()).contains(StopSignal.Cause.CLOSING);
    assertThat(awaitEnd(first, 1).reason().clean()).isTrue();
  }

  @Test
  public final void s5_releasesOnlyAfterTheStageHasCompleted() throws Exception {
    CompletableFuture<Void> work = new CompletableFuture<>();
    CompletableFuture<Leadership> begun = new CompletableFuture<>();
    CompletableFuture<EndReason> ended = new CompletableFuture<>();
    Candidacy candidacy = campaign(client("one"), configOf("first"), staged(begun, work, ended));
    Leadership held = answer("the start of the work", begun);
    Contender next = contender("next");
    queueUp(client("two"), next);
    CompletableFuture<Boolean> closing = begin(candidacy::close);
    until("the stop signal is set", () -> held.stopSignal().cause().isPresent());
    giveTheChance(() -> !next.led().isEmpty() || closing.isDone() || ended.isDone());
    assertThat(next.led()).as("leaderships that started before the stage had completed").isEmpty();
    assertThat(closing).as("close() before the stage had completed").isNotDone();
    assertThat(ended).as("the end before the stage had completed").isNotDone();
    work.complete(null);
    answer("the call to close()", closing);
    awaitLead(next, 1);
    assertThat(answer("the end", ended).clean()).isTrue();
  }

  private static AsyncLeaderTask staged(
      CompletableFuture<Leadership> begun,
      CompletableFuture<Void> work,
      CompletableFuture<EndReason> ended) {
    return new AsyncLeaderTask() {
      @Override
      public CompletionStage<?> begin(Leadership leadership) {
        begun.complete(leadership);
        return work;
      }

      @Override
      public void ended(Leadership leadership, EndReason reason) {
        ended.complete(reason);
      }
    };
  }

  @Test
  public final void s5_releasesOnlyAfterTheCallsHaveReturned() throws Exception {
    WorkGate gate = gate();
    Contender first = contender("first");
    Candidacy candidacy = campaign(client("one"), first);
    Leadership held = awaitLead(first, 1);
    Contender next = contender("next");
    Coordinator other = client("two");
    queueUp(other, next);
    CompletableFuture<Boolean> call = begin(() -> callAndPass(held, gate));
    until("the call is in flight", gate::isReached);
    CompletableFuture<Boolean> closing = begin(candidacy::close);
    until("the work has returned", () -> !first.returned().isEmpty());
    giveTheChance(() -> !next.led().isEmpty());
    assertThat(next.led()).as("leaderships that started before the call had returned").isEmpty();
    gate.open();
    answer("the call", call);
    answer("the call to close()", closing);
    awaitLead(next, 1);
  }

  private static void callAndPass(Leadership held, WorkGate gate) throws Exception {
    held.call(
        () -> {
          gate.passStubbornly();
          return "done";
        });
  }

  @Test
  public final void s5_drainOverrunReleasesNothing() throws Exception {
    WorkGate gate = gate();
    Contender first = contender("first", l -> gate.passStubbornly());
    Candidacy candidacy =
        campaign(hastyClient("one"), first, config -> config.drainBound(SHORT_DRAIN));
    Leadership held = awaitLead(first, 1);
    Contender next = contender("next");
    Coordinator other = client("two");
    queueUp(other, next);
    long closed = now();
    answer("closing a candidacy whose work overruns its drain bound", begin(candidacy::close));
    awaitLead(next, 1);
    assertThat(since(closed))
        .as("the time until the successor led, which must cover the abandoned lease")
        .isGreaterThanOrEqualTo(under().lease().minus(under().lease().dividedBy(5)));
    assertThat(held.remaining()).isZero();
    assertThat(first.ends()).as("ends reported before the work returned").isEmpty();
    gate.open();
    assertThat(awaitEnd(first, 1).reason()).isEqualTo(EndReason.ABANDONED);
  }

  @Test
  public final void s5_doesNotCampaignBeforeItsWorkHasReturned() throws Exception {
    WorkGate gate = gate();
    Contender contender =
        contender(
            "stuck",
            l -> {
              gate.passStubbornly();
              l.stopSignal().await();
            });
    Coordinator client = hastyClient("cut off");
    campaign(client, contender);
    Leadership held = awaitLead(contender, 1);
    Step mend = cut(client);
    until("the leadership is lost", () -> held.remaining().isZero());
    mend(mend);
    giveTheChance(() -> contender.led().size() > 1);
    assertThat(contender.led())
        .as("leaderships before the first one's work had returned")
        .hasSize(1);
    gate.open();
    assertThat(awaitLead(contender, 2).token()).isGreaterThan(held.token());
    assertThat(awaitEnd(contender, 1).reason().clean()).isFalse();
  }

  @Test
  public final void s5_revokedLeadershipStopsBeforeTheNext() throws Exception {
    WorkGate gate = gate();
    Contender first = contender("first", l -> gate.passStubbornly());
    Coordinator one = client("one");
    campaign(one, first, config -> config.finishAfterLoss());
    Leadership held = awaitLead(first, 1);
    Contender next = contender("next");
    Coordinator other = client("two");
    queueUp(other, next);
    ask("a revocation", () -> other.elections().revoke(election(), held.token()));
    assertNobodyLeadsBeforeItReturns(held, next);
    assertThat(held.stopSignal().cause()).contains(StopSignal.Cause.WITHDRAWN);
    gate.open();
    awaitLead(next, 1);
    assertThat(awaitEnd(first, 1).reason()).isEqualTo(EndReason.REVOKED);
  }

  @Test
  public final void s5_revocationOfAnOlderTokenDoesNothing() throws Exception {
    Coordinator client = client("one");
    Contender first = contender("first", Contender.NONE);
    answer("the end of work that returns", campaign(client, first).finished());
    Leadership held = lead(client, contender("second"));
    FencingToken old = first.led().get(0).token();
    CompletableFuture<Void> revoking =
        call("a revocation", () -> client.elections().revoke(election(), old));
    until("the revocation completes", revoking::isDone);
    giveTheChance(() -> held.stopSignal().cause().isPresent());
    assertThat(held.stopSignal().cause()).as("the current leader's stop signal").isEmpty();
    held.requireValid();
  }

  /** The lease is far longer than the check's patience with it. */
  @Test
  public final void l4_handOverWaitsForTheWorkAndForNoTimer() throws Exception {
    WorkGate gate = gate();
    Contender first = contender("first", l -> gate.passStubbornly());
    Candidacy candidacy = campaign(client("one"), first, config -> config.finishAfterLoss());
    Leadership held = awaitLead(first, 1);
    Contender earlier = contender("earlier");
    Contender named = contender("named");
    queueUp(client("two"), earlier, named);
    CompletionStage<Void> handOver = call("a hand-over", () -> candidacy.handOver(named.name()));
    assertNobodyLeadsBeforeItReturns(held, named);
    Duration left = held.remaining();
    long from = now();
    gate.open();
    answer("the hand-over", handOver);
    awaitLead(named, 1);
    assertThat(since(from)).isLessThan(left.dividedBy(2));
    assertThat(held.stopSignal().cause()).contains(StopSignal.Cause.HANDOVER);
    assertThat(awaitEnd(first, 1).reason()).isEqualTo(EndReason.HANDED_OVER);
    assertThat(earlier.led())
        .as("leaderships of the candidate that was not the named successor")
        .isEmpty();
  }

  @Test
  public final void l4_successorThatLeftIsPassedOver() throws Exception {
    WorkGate gate = gate();
    Contender first = contender("first", l -> gate.passStubbornly());
    Candidacy candidacy = campaign(client("one"), first);
    Leadership held = awaitLead(first, 1);
    Coordinator other = client("two");
    Contender waiting = contender("waiting");
    queueUp(other, waiting);
    Contender named = contender("named");
    Candidacy leaving = queueUp(other, named);
    CompletionStage<Void> handOver = call("a hand-over", () -> candidacy.handOver(named.name()));
    until("the stop signal is set", () -> held.stopSignal().cause().isPresent());
    answer("leaving the queue", begin(leaving::close));
    gate.open();
    answer("the hand-over", handOver);
    awaitLead(waiting, 1);
    assertThat(awaitEnd(first, 1).reason().clean()).isTrue();
    assertThat(named.led()).isEmpty();
  }

  @Test
  public final void l4_operatorsHandOverIsTheHolders() throws Exception {
    Coordinator one = client("one");
    Contender first = forerunner(one, "first");
    campaign(one, first);
    FencingToken asked = awaitLead(first, 1).token();
    Coordinator other = client("two");
    Contender named = contender("named");
    queueUp(other, named);
    assertThat(ask("a request", () -> other.elections().requestHandover(election(), named.name())))
        .isEqualTo(asked);
    awaitLead(named, 1);
    assertThat(awaitEnd(first, 1).reason()).isEqualTo(EndReason.HANDED_OVER);
  }

  /** The work of {@code held} does not return although it is told to stop. */
  final void assertNobodyLeadsBeforeItReturns(Leadership held, Contender next) {
    until("the stop signal is set", () -> held.stopSignal().cause().isPresent());
    giveTheChance(() -> !next.led().isEmpty());
    assertThat(next.led()).as("leaderships that started before the work had returned").isEmpty();
  }
}

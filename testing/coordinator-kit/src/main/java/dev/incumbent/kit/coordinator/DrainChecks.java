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
    Contender first = contender("first", _ -> gate.passUninterruptibly());
    Candidacy candidacy = campaign(client("one"), first);
    Leadership held = awaitLead(first, 1);
    Contender next = contender("next");
    Coordinator other = client("two");
    enqueue(other, next);
    CompletableFuture<Boolean> closing = runAsync(candidacy::close);
    until("the stop signal is set", () -> held.stopSignal().cause().isPresent());
    watchFor(() -> !next.led().isEmpty() || closing.isDone());
    assertThat(next.led()).as("leaderships that started before the work had returned").isEmpty();
    assertThat(closing).as("close() before the work had returned").isNotDone();
    gate.open();
    await("the call to close()", closing);
    awaitLead(next, 1);
    assertThat(held.stopSignal().cause()).contains(StopSignal.Cause.CLOSING);
    assertThat(awaitEnd(first, 1).reason().clean()).isTrue();
  }

  /** An asynchronous task's leadership is released only after its stage has completed. */
  @Test
  public final void s5_releasesOnlyAfterTheStageHasCompleted() throws Exception {
    CompletableFuture<Void> work = new CompletableFuture<>();
    CompletableFuture<Leadership> started = new CompletableFuture<>();
    CompletableFuture<EndReason> ended = new CompletableFuture<>();
    Candidacy candidacy =
        campaign(client("one"), configOf("first"), asyncTask(started, work, ended));
    Leadership held = await("the start of the work", started);
    Contender next = contender("next");
    enqueue(client("two"), next);
    CompletableFuture<Boolean> closing = runAsync(candidacy::close);
    until("the stop signal is set", () -> held.stopSignal().cause().isPresent());
    watchFor(() -> !next.led().isEmpty() || closing.isDone() || ended.isDone());
    assertThat(next.led()).as("leaderships that started before the stage had completed").isEmpty();
    assertThat(closing).as("close() before the stage had completed").isNotDone();
    assertThat(ended).as("the end before the stage had completed").isNotDone();
    work.complete(null);
    await("the call to close()", closing);
    awaitLead(next, 1);
    assertThat(await("the end", ended).clean()).isTrue();
  }

  private static AsyncLeaderTask asyncTask(
      CompletableFuture<Leadership> started,
      CompletableFuture<Void> work,
      CompletableFuture<EndReason> ended) {
    return new AsyncLeaderTask() {
      @Override
      public CompletionStage<?> begin(Leadership leadership) {
        started.complete(leadership);
        return work;
      }

      @Override
      public void ended(Leadership leadership, EndReason reason) {
        ended.complete(reason);
      }
    };
  }

  /** The release also waits for each {@link Leadership#call} that is in flight. */
  @Test
  public final void s5_releasesOnlyAfterTheCallsHaveReturned() throws Exception {
    WorkGate gate = gate();
    Contender first = contender("first");
    Candidacy candidacy = campaign(client("one"), first);
    Leadership held = awaitLead(first, 1);
    Contender next = contender("next");
    Coordinator other = client("two");
    enqueue(other, next);
    CompletableFuture<Boolean> call = runAsync(() -> callAndPass(held, gate));
    until("the call is in flight", gate::isReached);
    CompletableFuture<Boolean> closing = runAsync(candidacy::close);
    until("the work has returned", () -> !first.returned().isEmpty());
    watchFor(() -> !next.led().isEmpty());
    assertThat(next.led()).as("leaderships that started before the call had returned").isEmpty();
    gate.open();
    await("the call", call);
    await("the call to close()", closing);
    awaitLead(next, 1);
  }

  private static void callAndPass(Leadership held, WorkGate gate) throws Exception {
    held.call(() -> {
      gate.passUninterruptibly();
      return "done";
    });
  }

  /** If the work overruns its drain bound, the successor waits for the lease to expire. */
  @Test
  public final void s5_drainOverrunReleasesNothing() throws Exception {
    WorkGate gate = gate();
    Contender first = contender("first", _ -> gate.passUninterruptibly());
    Candidacy candidacy =
        campaign(shortLeaseClient("one"), first, config -> config.drainBound(SHORT_DRAIN));
    Leadership held = awaitLead(first, 1);
    Contender next = contender("next");
    Coordinator other = client("two");
    enqueue(other, next);
    long closed = now();
    await("closing a candidacy whose work overruns its drain bound", runAsync(candidacy::close));
    awaitLead(next, 1);
    assertThat(since(closed))
        .as("the time until the successor led, which must cover the abandoned lease")
        .isGreaterThanOrEqualTo(underTest().lease().minus(underTest().lease().dividedBy(5)));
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
              gate.passUninterruptibly();
              l.stopSignal().await();
            });
    Coordinator client = shortLeaseClient("cut off");
    campaign(client, contender);
    Leadership held = awaitLead(contender, 1);
    Step reconnect = cut(client);
    until("the leadership is lost", () -> held.remaining().isZero());
    heal(reconnect);
    watchFor(() -> contender.led().size() > 1);
    assertThat(contender.led())
        .as("leaderships before the first one's work had returned")
        .hasSize(1);
    gate.open();
    assertThat(awaitLead(contender, 2).token()).isGreaterThan(held.token());
    assertThat(awaitEnd(contender, 1).reason().clean()).isFalse();
  }

  @Test
  public final void s5_newCandidacyWaitsForOneThatWasClosedInAnOutage() throws Exception {
    Contender contender = contender("again");
    Coordinator client = shortLeaseClient("cut off");
    Candidacy closed = campaign(client, contender);
    awaitLead(contender, 1);
    Step reconnect = cut(client);
    await("the call to close()", runAsync(closed::close));
    campaign(client, contender);
    heal(reconnect);
    awaitLead(contender, 2);
    assertThat(closed.finished().toCompletableFuture()).isDone();
  }

  @Test
  public final void s5_revokedLeadershipStopsBeforeTheNext() throws Exception {
    WorkGate gate = gate();
    Contender first = contender("first", _ -> gate.passUninterruptibly());
    Coordinator one = client("one");
    campaign(one, first, config -> config.finishAfterLoss());
    Leadership held = awaitLead(first, 1);
    Contender next = contender("next");
    Coordinator other = client("two");
    enqueue(other, next);
    request("a revocation", () -> other.elections().revoke(election(), held.token()));
    assertSuccessorWaitsForTheWork(held, next);
    assertThat(held.stopSignal().cause()).contains(StopSignal.Cause.WITHDRAWN);
    gate.open();
    awaitLead(next, 1);
    assertThat(awaitEnd(first, 1).reason()).isEqualTo(EndReason.REVOKED);
  }

  @Test
  public final void s5_revocationOfAnOlderTokenDoesNothing() throws Exception {
    Coordinator client = client("one");
    Contender first = contender("first", Contender.NONE);
    await("the end of work that returns", campaign(client, first).finished());
    Leadership held = lead(client, contender("second"));
    FencingToken old = first.led().getFirst().token();
    CompletableFuture<Void> revoking =
        call("a revocation", () -> client.elections().revoke(election(), old));
    until("the revocation completes", revoking::isDone);
    watchFor(() -> held.stopSignal().cause().isPresent());
    assertThat(held.stopSignal().cause()).as("the current leader's stop signal").isEmpty();
    held.requireValid();
  }

  /**
   * A hand-over waits for the work to return, but not for the lease, which is far longer than the
   * time that this check allows.
   */
  @Test
  public final void l4_handOverWaitsForTheWorkAndForNoTimer() throws Exception {
    WorkGate gate = gate();
    Contender first = contender("first", _ -> gate.passUninterruptibly());
    Candidacy candidacy = campaign(client("one"), first, config -> config.finishAfterLoss());
    Leadership held = awaitLead(first, 1);
    Contender earlier = contender("earlier");
    Contender named = contender("named");
    enqueue(client("two"), earlier, named);
    CompletionStage<Void> handOver = call("a hand-over", () -> candidacy.handOver(named.name()));
    assertSuccessorWaitsForTheWork(held, named);
    Duration left = held.remaining();
    long from = now();
    gate.open();
    await("the hand-over", handOver);
    awaitLead(named, 1);
    assertThat(since(from)).isLessThan(left.dividedBy(2));
    assertThat(held.stopSignal().cause()).contains(StopSignal.Cause.HANDOVER);
    assertThat(awaitEnd(first, 1).reason()).isEqualTo(EndReason.HANDED_OVER);
    assertThat(earlier.led())
        .as("leaderships of the candidate that was not the named successor")
        .isEmpty();
  }

  /** If the named successor leaves during a hand-over, the next candidate in the queue leads. */
  @Test
  public final void l4_successorThatLeftIsPassedOver() throws Exception {
    WorkGate gate = gate();
    Contender first = contender("first", _ -> gate.passUninterruptibly());
    Candidacy candidacy = campaign(client("one"), first);
    Leadership held = awaitLead(first, 1);
    Coordinator other = client("two");
    Contender waiting = contender("waiting");
    enqueue(other, waiting);
    Contender named = contender("named");
    Candidacy leaving = enqueue(other, named);
    CompletionStage<Void> handOver = call("a hand-over", () -> candidacy.handOver(named.name()));
    until("the stop signal is set", () -> held.stopSignal().cause().isPresent());
    await("leaving the queue", runAsync(leaving::close));
    gate.open();
    await("the hand-over", handOver);
    awaitLead(waiting, 1);
    assertThat(awaitEnd(first, 1).reason().clean()).isTrue();
    assertThat(named.led()).isEmpty();
  }

  /**
   * An operator's hand-over request returns the current leader's token, and that leader hands over.
   */
  @Test
  public final void l4_operatorsHandOverIsTheHolders() throws Exception {
    Coordinator one = client("one");
    Contender first = outgoingLeader(one, "first");
    campaign(one, first);
    FencingToken firstToken = awaitLead(first, 1).token();
    Coordinator other = client("two");
    Contender named = contender("named");
    enqueue(other, named);
    assertThat(
            request("a request", () -> other.elections().requestHandover(election(), named.name())))
        .isEqualTo(firstToken);
    awaitLead(named, 1);
    assertThat(awaitEnd(first, 1).reason()).isEqualTo(EndReason.HANDED_OVER);
  }

  /**
   * Asserts that {@code next} does not lead while the work of {@code held} runs on after its stop
   * signal.
   */
  final void assertSuccessorWaitsForTheWork(Leadership held, Contender next) {
    until("the stop signal is set", () -> held.stopSignal().cause().isPresent());
    watchFor(() -> !next.led().isEmpty());
    assertThat(next.led()).as("leaderships that started before the work had returned").isEmpty();
  }
}

package dev.incumbent.kit.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionEvent.Kind;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Observation;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fencing.FencingToken;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Queueing of candidates, its visibility to others, and rejected requests. */
abstract class ElectionChecks extends CallbackChecks {
  @Test
  public final void queue_grantsTheHigherPriorityFirst() throws Exception {
    Contender first = contender("first");
    Candidacy candidacy = campaign(client("one"), first);
    awaitLead(first, 1);
    Coordinator other = client("two");
    Contender low = contender("low");
    enqueue(other, low);
    Contender high = contender("high");
    campaign(other, high, config -> config.priority(5));
    awaitQueued(other, high);
    await("the call to close()", runAsync(candidacy::close));
    awaitLead(high, 1);
    assertThat(low.led()).isEmpty();
  }

  /** An {@code onlyIfVacant} candidate is elected immediately or finishes; it never queues. */
  @Test
  public final void queue_grantsOnlyIfVacantAtOnceOrNever() throws Exception {
    Coordinator client = client("one");
    Contender first = contender("first");
    Candidacy candidacy = campaign(client, first);
    awaitLead(first, 1);
    Contender late = contender("late");
    assertThat(
            await(
                "the candidacy",
                campaign(client("two"), late, config -> config.onlyIfVacant()).finished()))
        .isEmpty();
    await("the call to close()", runAsync(candidacy::close));
    Contender inTime = contender("in time");
    campaign(client, inTime, config -> config.onlyIfVacant());
    awaitLead(inTime, 1);
    assertThat(late.led()).isEmpty();
  }

  /** A client cannot campaign twice in one election under the same candidate name. */
  @Test
  public final void queue_refusesASecondCandidacyInTheSamePlace() throws Exception {
    lead(client("one"), contender("first"));
    Coordinator client = client("two");
    Contender contender = contender("twice");
    enqueue(client, contender);
    assertThatThrownBy(() -> campaign(client, contender))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("twice");
  }

  /**
   * The composed and decomposed Unicode forms of a name identify the same election. Linux usually
   * produces the first, and macOS file names the second.
   */
  @Test
  public final void queue_formsOfANameAreOneElection() throws Exception {
    ElectionName composed = otherElection("Caf\u00e9");
    ElectionName decomposed = otherElection("Cafe\u0301");
    Coordinator one = client("one");
    Contender first = outgoingLeader(one, "first");
    campaign(one, decomposed, first, _ -> {});
    Leadership held = awaitLead(first, 1);
    assertThat(held.election()).as("the name of a new election").isEqualTo(composed);
    Coordinator client = client("two");
    RecordingObserver recorder = new RecordingObserver();
    Observation observation = client.elections().observe(List.of(decomposed), recorder);
    until("the observer has received the initial state", () -> !recorder.resyncs().isEmpty());
    Contender second = contender("second");
    campaign(client, composed, second, _ -> {});
    until("the second waits for the first", () -> queueLength(client, decomposed) == 1);
    request("a revocation", () -> client.elections().revoke(decomposed, held.token()));
    Leadership next = awaitLead(second, 1);
    assertThat(next.election()).isEqualTo(composed);
    until("the observer has received the event", () -> recorder.saw(Kind.PROMOTED, next.token()));
    observation.close();
  }

  private int queueLength(Coordinator client, ElectionName electionName) {
    return request("a read", () -> client.elections().find(electionName, Freshness.LINEARIZABLE))
        .value()
        .map(it -> it.view().queue().size())
        .orElse(0);
  }

  @Test
  public final void queue_forgetsACandidateThatLeaves() throws Exception {
    Contender first = contender("first");
    Candidacy leading = campaign(client("one"), first);
    awaitLead(first, 1);
    Coordinator other = client("two");
    Contender leaving = contender("leaving");
    Candidacy waiting = enqueue(other, leaving);
    await("leaving the queue", runAsync(waiting::close));
    assertThat(await("the candidacy", waiting.finished())).isEmpty();
    assertThat(view(other).orElseThrow().queue()).isEmpty();
    await("the call to close()", runAsync(leading::close));
    watchFor(() -> !leaving.led().isEmpty());
    assertThat(leaving.led()).isEmpty();
  }

  @Test
  public final void reads_showTheHolderAndItsMetadata() throws Exception {
    Coordinator client = client("one");
    Contender contender = contender("holder");
    Bytes metadata = Bytes.utf8("10.0.0.1:80");
    campaign(client, contender, config -> config.metadata(metadata));
    Leadership held = awaitLead(contender, 1);
    ElectionView.Holder holder = view(client("two")).orElseThrow().holder().orElseThrow();
    assertThat(holder.candidate()).isEqualTo(contender.name());
    assertThat(holder.token()).isEqualTo(held.token());
    assertThat(holder.grant()).isEqualTo(held.grant());
    assertThat(holder.metadata()).isEqualTo(metadata);
  }

  @Test
  public final void observers_seeEachLeadershipInOrder() throws Exception {
    RecordingObserver recorder = new RecordingObserver();
    Coordinator client = client("one");
    Observation observation = client.elections().observe(List.of(election()), recorder);
    until("the observer has received the initial state", () -> !recorder.resyncs().isEmpty());
    Contender first = contender("first", Contender.NONE);
    await("a candidacy", campaign(client("two"), first).finished());
    Leadership second = lead(client("three"), contender("second"));
    until(
        "the observer has received the second promotion",
        () -> recorder.saw(Kind.PROMOTED, second.token()));
    FencingToken token = first.led().getFirst().token();
    assertThat(recorder.kindsOf(token)).containsExactly(Kind.GRANTED, Kind.PROMOTED, Kind.ENDED);
    assertThat(recorder.positions()).doesNotHaveDuplicates().isSorted();
    assertThat(recorder.indexOf(Kind.ENDED, token))
        .isLessThan(recorder.indexOf(Kind.GRANTED, second.token()));
    observation.close();
    int before = recorder.calls();
    Contender later = contender("later");
    enqueue(client, later);
    watchFor(() -> recorder.calls() > before);
    assertThat(recorder.calls()).as("calls after the observation was closed").isEqualTo(before);
  }

  /** A page size that is out of range is rejected with a message that states the limit. */
  @Test
  public final void bounds_areRefusedWithTheirRange() throws Exception {
    Coordinator client = client("one");
    for (int limit : new int[] {0, 1_001}) {
      assertThatThrownBy(() ->
              request(
                  "a page of " + limit,
                  () -> client.elections().list("", "", limit, Freshness.LINEARIZABLE)))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining(Integer.toString(limit))
          .hasMessageContaining("1000");
    }
  }

  /** Operator requests for an unknown election fail with {@code NOT_FOUND}, and a read is empty. */
  @Test
  public final void operators_areToldWhatIsNotThere() throws Exception {
    Elections elections = client("one").elections();
    ElectionName unknown = otherElection("unknown");
    assertNotFound("a revocation", () -> elections.revoke(unknown, new FencingToken(1)));
    assertNotFound(
        "a request", () -> elections.requestHandover(unknown, new CandidateName("successor")));
    assertThat(request("a read", () -> elections.find(unknown, Freshness.LINEARIZABLE)).value())
        .isEmpty();
  }

  private <T> void assertNotFound(String what, Callable<? extends CompletionStage<T>> api) {
    assertThatThrownBy(() -> request(what, api))
        .isInstanceOfSatisfying(
            IncumbentException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.NOT_FOUND));
  }
}

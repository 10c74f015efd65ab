package dev.incumbent.kit.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.FencingToken;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** C-1: every started leadership is notified of its end once, and appears once in the history. */
abstract class EndChecks extends DrainChecks {
  @Test
  public final void c1_oneEndWhenTheWorkReturns() throws Exception {
    Contender contender = contender("a", Contender.NONE);
    assertThat(await("the candidacy", campaign(client("one"), contender).finished()))
        .contains(EndReason.RESIGNED);
    assertOneEnd(contender);
  }

  @Test
  public final void c1_oneEndWhenTheWorkThrows() throws Exception {
    Contender contender =
        contender(
            "a",
            _ -> {
              throw new IllegalArgumentException("thrown by the work");
            });
    Candidacy candidacy = campaign(client("one"), contender);
    assertThatThrownBy(() -> await("the candidacy", candidacy.finished()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("thrown by the work");
    assertOneEnd(contender);
  }

  @Test
  public final void c1_oneEndWhenTheCandidacyIsClosed() throws Exception {
    Contender contender = contender("a");
    Candidacy candidacy = campaign(client("one"), contender);
    awaitLead(contender, 1);
    await("the call to close()", runAsync(candidacy::close));
    await("the second call to close()", runAsync(candidacy::close));
    assertThat(await("the candidacy", candidacy.finished())).isPresent();
    assertOneEnd(contender);
  }

  @Test
  public final void c1_oneEndWhenTheClientIsClosed() throws Exception {
    Contender contender = contender("a");
    Coordinator client = client("one");
    Candidacy candidacy = campaign(client, contender);
    awaitLead(contender, 1);
    close(client);
    assertThat(await("the candidacy", candidacy.finished())).isPresent();
    assertOneEnd(contender);
  }

  @Test
  public final void c1_oneEndWhenTheLeadershipIsLost() throws Exception {
    Coordinator client = shortLeaseClient("cut off");
    Contender contender = contender("a");
    campaign(client, contender, config -> config.finishAfterLoss());
    awaitLead(contender, 1);
    cut(client);
    assertOneEnd(contender);
    assertThat(contender.ends().getFirst().reason().clean()).isFalse();
  }

  /** An {@code ended} callback that throws is not called again. */
  @Test
  public final void c1_throwingEndIsToldOnce() throws Exception {
    List<EndReason> ends = new CopyOnWriteArrayList<>();
    LeaderTask task =
        new LeaderTask() {
          @Override
          public void lead(Leadership leadership) {}

          @Override
          public void ended(Leadership leadership, EndReason reason) {
            ends.add(reason);
            throw new IllegalArgumentException("thrown by the callback");
          }
        };
    Coordinator client = client("one");
    Contender next = contender("next");
    Candidacy candidacy = campaign(client, configOf("next"), task);
    assertThat(await("the candidacy", candidacy.finished())).contains(EndReason.RESIGNED);
    until("the ended() callback was called", () -> !ends.isEmpty());
    lead(client, next);
    watchFor(() -> ends.size() > 1);
    assertThat(ends).containsExactly(EndReason.RESIGNED);
  }

  /**
   * A hand-over to an unknown candidate is either rejected, and the leadership continues, or
   * accepted, and that candidate is skipped.
   */
  @Test
  public final void c1_unknownSuccessorEndsTheLeadershipOnceOrNotAtAll() throws Exception {
    Contender contender = contender("a");
    Candidacy candidacy = campaign(client("one"), contender);
    Leadership held = awaitLead(contender, 1);
    CandidateName unknown = new CandidateName("unknown candidate");
    try {
      request("a hand-over", () -> candidacy.handOver(unknown));
      assertThat(awaitEnd(contender, 1).leadership().token()).isEqualTo(held.token());
      awaitLead(contender, 2);
    } catch (IncumbentException e) {
      assertThat(e.code().surelyNotApplied()).isTrue();
      watchFor(() -> held.stopSignal().cause().isPresent());
      assertThat(held.stopSignal().cause())
          .as("the stop signal after a rejected hand-over")
          .isEmpty();
      held.requireValid();
    }
  }

  @Test
  public final void c1_historyHasOneEndForEachGrant() throws Exception {
    Coordinator client = client("one");
    Contender first = contender("first", Contender.NONE);
    await("a candidacy", campaign(client, first).finished());
    Contender second = contender("second");
    Candidacy candidacy = campaign(client, second);
    awaitLead(second, 1);
    await("the call to close()", runAsync(candidacy::close));
    lead(client, contender("third"));
    List<FencingToken> ended =
        view(client).orElseThrow().history().stream().map(ElectionView.Past::token).toList();
    assertThat(ended)
        .as("tokens of the history, newest first")
        .containsExactly(second.led().getFirst().token(), first.led().getFirst().token());
  }

  private void assertOneEnd(Contender contender) {
    Contender.End end = awaitEnd(contender, 1);
    FencingToken token = contender.led().getFirst().token();
    watchFor(() -> contender.ends().size() > 1);
    assertThat(end.leadership().token()).isEqualTo(token);
    assertJournal("a leads with " + token, "a returns with " + token, "a ended with " + token);
  }
}

package dev.incumbent.kit.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.IncumbentException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** L-4: scheduled hand-overs, hand-overs without a leadership, and lock delays. */
abstract class HandOverChecks extends CandidateOptionChecks {
  private static final Duration SOON = Duration.ofMillis(600);
  private static final Duration FAR = Duration.ofHours(1);

  @Test
  public final void l4_scheduledHandOverComesWhenItIsDue() throws Exception {
    Coordinator one = client("one");
    Contender first = outgoingLeader(one, "first");
    Candidacy candidacy = campaign(one, first);
    Leadership held = awaitLead(first, 1);
    Contender named = contender("named");
    enqueue(client("two"), named);
    long from = now();
    CompletionStage<Void> handOver =
        call("a scheduled hand-over", () -> candidacy.handOverAfter(SOON, named.name()));
    until("the stop signal is set", () -> held.stopSignal().cause().isPresent());
    assertThat(since(from)).as("the time until the stop signal").isGreaterThanOrEqualTo(SOON);
    await("the hand-over", handOver);
    awaitLead(named, 1);
    assertThat(awaitEnd(first, 1).reason()).isEqualTo(EndReason.HANDED_OVER);
  }

  /** A scheduled hand-over fails if its leadership ends before it is due. */
  @Test
  public final void l4_scheduledHandOverEndsWithItsLeadership() throws Exception {
    Coordinator one = client("one");
    Contender first = outgoingLeader(one, "first");
    Candidacy candidacy = campaign(one, first);
    Leadership held = awaitLead(first, 1);
    Contender named = contender("named");
    Coordinator other = client("two");
    enqueue(other, named);
    CompletionStage<Void> handOver =
        call("a scheduled hand-over", () -> candidacy.handOverAfter(FAR, named.name()));
    request("a revocation", () -> other.elections().revoke(election(), held.token()));
    awaitLead(named, 1);
    assertThatThrownBy(() -> await("the hand-over", handOver))
        .isInstanceOf(IncumbentException.class);
  }

  /** A hand-over by a candidate that does not lead fails, and changes nothing. */
  @Test
  public final void l4_nothingIsHandedOverByWhoDoesNotLead() throws Exception {
    Contender first = contender("first");
    Leadership held = lead(client("one"), first);
    Contender waiting = contender("waiting");
    Coordinator other = client("two");
    Candidacy candidacy = enqueue(other, waiting);
    assertThatThrownBy(() ->
            request(
                "a hand-over by a candidate that does not lead",
                () -> candidacy.handOver(first.name())))
        .isInstanceOf(IncumbentException.class);
    assertThat(isQueued(other, waiting)).isTrue();
    assertThat(held.stopSignal().cause()).isEmpty();
  }

  /**
   * The lock delay keeps the successor waiting after a crash. It is measured from the
   * disconnection: the leadership was still valid then, so it cannot have ended earlier.
   */
  @Test
  public final void delay_keepsOthersWaitingAfterACrash() throws Exception {
    Duration delay = underTest().lease().multipliedBy(2);
    Coordinator crashing = shortLeaseClient("crashing");
    Contender first = contender("crashing");
    campaign(crashing, first, config -> config.lockDelay(delay));
    Leadership held = awaitLead(first, 1);
    Contender next = contender("next");
    enqueue(client("two"), next);
    long from = now();
    cut(crashing);
    assertThat(held.remaining()).isPositive();
    awaitLead(next, 1);
    assertThat(since(from)).as("the lock delay").isGreaterThanOrEqualTo(delay);
  }

  @Test
  public final void delay_noneAfterACleanEnd() throws Exception {
    Contender first = contender("first");
    Candidacy candidacy = campaign(client("one"), first, config -> config.lockDelay(FAR));
    awaitLead(first, 1);
    Contender next = contender("next");
    enqueue(client("two"), next);
    await("the call to close()", runAsync(candidacy::close));
    awaitLead(next, 1);
  }
}

package dev.incumbent.kit.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.Claim;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** S-4: what happens between the grant and the work. */
abstract class PromotionChecks extends LeaseChecks {
  @Test
  public final void s4_claimsEveryFenceBeforeTheWork() throws Exception {
    RecordingFence one = fence("one");
    RecordingFence two = fence("two");
    Contender contender = contender("fenced");
    campaign(client("one"), contender, config -> config.fencedBy(one, two));
    Leadership held = awaitLead(contender, 1);
    assertThat(journal)
        .containsExactlyInAnyOrder(
            "one is claimed with " + held.token(),
            "two is claimed with " + held.token(),
            "fenced leads with " + held.token());
    assertThat(journal.get(2)).startsWith("fenced leads");
    Claim claim = one.claims().getFirst();
    assertThat(claim.space()).isEqualTo(held.space());
    assertThat(claim.grant()).isEqualTo(held.grant());
    assertThat(claim.remaining().get()).isPositive();
  }

  @Test
  public final void s4_noWorkBeginsUnderAFenceThatRefuses() throws Exception {
    AtomicInteger refusals = new AtomicInteger();
    RecordingFence refusing =
        new RecordingFence(
            "refusing",
            journal,
            claim -> {
              if (refusals.incrementAndGet() <= 2) {
                throw Failure.rejected("claim", claim.token().toString(), "none yet").toException();
              }
            });
    Contender contender = contender("fenced");
    campaign(client("one"), contender, config -> config.fencedBy(refusing));
    Leadership held = awaitLead(contender, 1);
    assertThat(refusing.claims()).extracting(Claim::token).doesNotHaveDuplicates().isSorted();
    assertJournal("refusing is claimed with " + held.token(), "fenced leads with " + held.token());
    assertThat(contender.ends()).as("ends of grants that never led").isEmpty();
  }

  @Test
  public final void s4_noWorkBeginsUnderAFenceThatThrows() throws Exception {
    AtomicInteger throwing = new AtomicInteger();
    RecordingFence broken =
        new RecordingFence(
            "broken",
            journal,
            _ -> {
              if (throwing.incrementAndGet() <= 2) {
                throw new IllegalStateException("the store is unavailable");
              }
            });
    Contender contender = contender("fenced");
    campaign(client("one"), contender, config -> config.fencedBy(broken));
    Leadership held = awaitLead(contender, 1);
    assertJournal("broken is claimed with " + held.token(), "fenced leads with " + held.token());
  }

  @Test
  public final void s4_releasesEachClaimOnceAfterItsLeadership() throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    RecordingFence fence =
        new RecordingFence(
            "released",
            journal,
            claim -> {
              if (attempts.incrementAndGet() == 1) {
                throw Failure.rejected("claim", claim.token().toString(), "none yet").toException();
              }
            });
    Contender contender = contender("fenced");
    Candidacy candidacy = campaign(client("one"), contender, config -> config.fencedBy(fence));
    Leadership held = awaitLead(contender, 1);
    assertThat(fence.released()).as("releases while the work runs").doesNotContain(held.grant());
    candidacy.close();
    until("every claim is released", () -> fence.released().size() >= fence.claims().size());
    assertThat(fence.released())
        .containsExactlyInAnyOrderElementsOf(fence.claims().stream().map(Claim::grant).toList());
  }

  /**
   * A successor that lacks a crashed predecessor's fence does not lead, because the predecessor may
   * still write through that fence.
   */
  @Test
  public final void s4_nobodyLeadsPastAPredecessorsFence() throws Exception {
    RecordingFence fence = fence("crashed leader's fence");
    Coordinator crashing = shortLeaseClient("crashing");
    Contender crashed = contender("crashed");
    campaign(crashing, crashed, config -> config.fencedBy(fence));
    Leadership old = awaitLead(crashed, 1);
    Coordinator other = client("other");
    until("the promotion is recorded", () -> isPromoted(other, old));
    Contender unfenced = contender("unfenced");
    enqueue(other, unfenced);
    cut(crashing);
    until("a promotion failed", () -> hasEnded(other, unfenced, EndReason.PROMOTION_FAILED));
    assertThat(unfenced.led())
        .as("leaderships that started without claiming a predecessor's fence")
        .isEmpty();
    Contender fenced = contender("fenced");
    campaign(other, fenced, config -> config.fencedBy(fence).priority(1));
    Leadership next = awaitLead(fenced, 1);
    assertThat(fence.claims()).extracting(Claim::token).contains(next.token());
    assertThat(unfenced.led()).isEmpty();
  }

  final RecordingFence fence(String name) {
    return new RecordingFence(name, journal, _ -> {});
  }

  final boolean isPromoted(Coordinator client, Leadership leadership) {
    return view(client)
        .flatMap(view -> view.holder())
        .filter(holder -> holder.token().equals(leadership.token()) && holder.promoted())
        .isPresent();
  }

  final boolean hasEnded(Coordinator client, Contender contender, EndReason reason) {
    return view(client)
        .filter(view ->
            view.history().stream()
                .anyMatch(
                    past -> past.candidate().equals(contender.name()) && past.reason() == reason))
        .isPresent();
  }
}

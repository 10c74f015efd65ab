package dev.incumbent.kit.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** S-2, S-7 and L-1: for how long a leadership calls itself valid. */
abstract class LeaseChecks extends TokenChecks {
  private static final int RACING = 6;
  private static final Duration SHORT_CHANCE = Duration.ofMillis(50);

  @Test
  public final void s2_nextLeadershipBeginsWhenTheLastIsNoLongerValid() throws Exception {
    WorkGate gate = gate();
    Coordinator crashing = hastyClient("crashing");
    Leadership old = lead(crashing, contender("crashing", l -> gate.passStubbornly()));
    List<Boolean> oldWasValid = new ArrayList<>();
    campaign(
        client("next"),
        contender(
            "next",
            l -> {
              oldWasValid.add(!old.remaining().isZero());
              l.stopSignal().await();
            }));
    cut(crashing);
    until("the successor leads", () -> !oldWasValid.isEmpty());
    assertThat(oldWasValid)
        .as("whether the old leadership was valid when its successor started")
        .containsExactly(false);
  }

  @Test
  public final void s2_workOfTwoLeadersNeverOverlaps() throws Exception {
    AtomicInteger working = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    Contender.Work work =
        l -> {
          most.accumulateAndGet(working.incrementAndGet(), Math::max);
          giveTheChance(SHORT_CHANCE, () -> working.get() > 1);
          working.decrementAndGet();
        };
    WorkGate allThere = gate();
    lead(client("client 0"), contender("first", l -> allThere.passStubbornly()));
    List<Candidacy> all = new ArrayList<>();
    for (int i = 1; i <= RACING; i++) {
      all.add(queueUp(client("client " + i), contender("racing " + i, work)));
    }
    allThere.open();
    for (Candidacy candidacy : all) {
      answer("a racing candidacy", candidacy.finished());
    }
    assertThat(most.get()).as("the number of concurrent leaders").isEqualTo(1);
  }

  @Test
  public final void s7_expiresByItselfWhileTheWorkIsStuck() throws Exception {
    WorkGate gate = gate();
    Coordinator client = hastyClient("cut off");
    Leadership held = lead(client, contender("stuck", l -> gate.passStubbornly()));
    held.requireValid();
    Step mend = cut(client);
    until("the lease has expired", () -> held.remaining().isZero());
    assertLost(held);
    mend(mend);
    giveTheChance(() -> !held.remaining().isZero());
    assertLost(held);
  }

  @Test
  public final void s7_tellsTheWorkThatItIsLost() throws Exception {
    Coordinator client = hastyClient("cut off");
    Contender told = contender("told");
    campaign(client, told);
    Leadership held = awaitLead(told, 1);
    cut(client);
    until("the work has received its stop signal and returned", () -> !told.returned().isEmpty());
    assertThat(held.stopSignal().cause()).contains(StopSignal.Cause.LOST);
    assertThat(held.remaining()).isZero();
  }

  @Test
  public final void s7_isRenewedWhileTheWorkIsStuck() throws Exception {
    WorkGate gate = gate();
    Leadership held =
        lead(hastyClient("one"), contender("stuck", leadership -> gate.passStubbornly()));
    long from = now();
    Duration two = under().lease().multipliedBy(2);
    until("two leases have passed", () -> since(from).compareTo(two) > 0);
    held.requireValid();
    assertThat(held.remaining()).isPositive().isLessThanOrEqualTo(under().lease());
  }

  @Test
  public final void l1_crashedLeaderIsReplaced() throws Exception {
    Coordinator crashing = hastyClient("crashing");
    lead(crashing, contender("crashing"));
    Contender next = contender("next");
    Coordinator other = client("next");
    queueUp(other, next);
    cut(crashing);
    awaitLead(next, 1);
  }

  /** Each caller is a new client that gives up as soon as it is refused, as cron's callers do. */
  @Test
  public final void l1_crashedLeaderIsReplacedByCallersThatDoNotWait() throws Exception {
    Coordinator crashing = hastyClient("crashing");
    lead(crashing, contender("crashing"));
    cut(crashing);
    Contender caller = contender("caller", leadership -> {});
    long from = now();
    while (caller.led().isEmpty()) {
      assertThat(since(from)).as("the time until a caller leads").isLessThan(under().patience());
      Coordinator client = patientClient("caller");
      answer("a call", campaign(client, caller, config -> config.onlyIfVacant()).finished());
      close(client);
      giveTheChance(() -> !caller.led().isEmpty());
    }
  }

  @Test
  public final void l1_revokedLeadershipOfACrashedLeaderEndsWithoutACandidate() throws Exception {
    Coordinator crashing = hastyClient("crashing");
    Leadership held = lead(crashing, contender("crashing"));
    Coordinator operator = client("operator");
    assertThat(view(operator)).isPresent();
    cut(crashing);
    ask("a revocation", () -> operator.elections().revoke(election(), held.token()));
    until("the election is vacant", () -> view(operator).flatMap(ElectionView::holder).isEmpty());
  }

  private static void assertLost(Leadership held) {
    assertThat(held.remaining()).as("the remaining time of a lost leadership").isZero();
    assertThat(held.inJeopardy()).as("inJeopardy() of a lost leadership").isFalse();
    assertThat(held.stopSignal().cause()).contains(StopSignal.Cause.LOST);
    assertThatThrownBy(held::requireValid).isInstanceOf(LeadershipLostException.class);
    assertThatThrownBy(() -> held.call(() -> "done")).isInstanceOf(LeadershipLostException.class);
  }
}

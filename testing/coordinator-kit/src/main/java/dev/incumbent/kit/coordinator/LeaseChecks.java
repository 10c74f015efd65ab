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

/** S-2, S-7 and L-1: how long a leadership reports itself as valid, and its replacement. */
abstract class LeaseChecks extends TokenChecks {
  private static final int RACING = 6;
  private static final Duration SHORT_WINDOW = Duration.ofMillis(50);

  @Test
  public final void s2_nextLeadershipBeginsWhenTheLastIsNoLongerValid() throws Exception {
    WorkGate gate = gate();
    Coordinator crashing = shortLeaseClient("crashing");
    Leadership old = lead(crashing, contender("crashing", _ -> gate.passUninterruptibly()));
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
    AtomicInteger maxWorking = new AtomicInteger();
    Contender.Work work =
        _ -> {
          maxWorking.accumulateAndGet(working.incrementAndGet(), Math::max);
          watchFor(SHORT_WINDOW, () -> working.get() > 1);
          working.decrementAndGet();
        };
    WorkGate allQueued = gate();
    lead(client("client 0"), contender("first", _ -> allQueued.passUninterruptibly()));
    List<Candidacy> all = new ArrayList<>();
    for (int i = 1; i <= RACING; i++) {
      all.add(enqueue(client("client " + i), contender("racing " + i, work)));
    }
    allQueued.open();
    for (Candidacy candidacy : all) {
      await("a racing candidacy", candidacy.finished());
    }
    assertThat(maxWorking.get()).as("the number of concurrent leaders").isEqualTo(1);
  }

  /** A disconnected leadership expires although its work is blocked, and stays lost afterwards. */
  @Test
  public final void s7_expiresByItselfWhileTheWorkIsStuck() throws Exception {
    WorkGate gate = gate();
    Coordinator client = shortLeaseClient("cut off");
    Leadership held = lead(client, contender("stuck", _ -> gate.passUninterruptibly()));
    held.requireValid();
    Step reconnect = cut(client);
    until("the lease has expired", () -> held.remaining().isZero());
    assertLost(held);
    heal(reconnect);
    watchFor(() -> !held.remaining().isZero());
    assertLost(held);
  }

  /** When the lease expires, the work receives the stop signal with the cause {@code LOST}. */
  @Test
  public final void s7_tellsTheWorkThatItIsLost() throws Exception {
    Coordinator client = shortLeaseClient("cut off");
    Contender leader = contender("leader");
    campaign(client, leader);
    Leadership held = awaitLead(leader, 1);
    cut(client);
    until("the work has received its stop signal and returned", () -> !leader.returned().isEmpty());
    assertThat(held.stopSignal().cause()).contains(StopSignal.Cause.LOST);
    assertThat(held.remaining()).isZero();
  }

  @Test
  public final void s7_isRenewedWhileTheWorkIsStuck() throws Exception {
    WorkGate gate = gate();
    Leadership held =
        lead(shortLeaseClient("one"), contender("stuck", _ -> gate.passUninterruptibly()));
    long from = now();
    Duration twoLeases = underTest().lease().multipliedBy(2);
    until("two leases have passed", () -> since(from).compareTo(twoLeases) > 0);
    held.requireValid();
    assertThat(held.remaining()).isPositive().isLessThanOrEqualTo(underTest().lease());
  }

  @Test
  public final void l1_crashedLeaderIsReplaced() throws Exception {
    Coordinator crashing = shortLeaseClient("crashing");
    lead(crashing, contender("crashing"));
    Contender next = contender("next");
    Coordinator other = client("next");
    enqueue(other, next);
    cut(crashing);
    awaitLead(next, 1);
  }

  /**
   * A crashed leader is replaced even if no candidate queues: each caller is a new client that
   * gives up as soon as it is rejected, like a job started by cron.
   */
  @Test
  public final void l1_crashedLeaderIsReplacedByCallersThatDoNotWait() throws Exception {
    Coordinator crashing = shortLeaseClient("crashing");
    lead(crashing, contender("crashing"));
    cut(crashing);
    Contender caller = contender("caller", _ -> {});
    long from = now();
    while (caller.led().isEmpty()) {
      assertThat(since(from))
          .as("the time until a caller leads")
          .isLessThan(underTest().patience());
      Coordinator client = mediumLeaseClient("caller");
      await("a call", campaign(client, caller, config -> config.onlyIfVacant()).finished());
      close(client);
      watchFor(() -> !caller.led().isEmpty());
    }
  }

  @Test
  public final void l1_revokedLeadershipOfACrashedLeaderEndsWithoutACandidate() throws Exception {
    Coordinator crashing = shortLeaseClient("crashing");
    Leadership held = lead(crashing, contender("crashing"));
    Coordinator operator = client("operator");
    assertThat(view(operator)).isPresent();
    cut(crashing);
    request("a revocation", () -> operator.elections().revoke(election(), held.token()));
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

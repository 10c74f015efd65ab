package dev.incumbent.kit.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.CoordinatorHealth.State;
import dev.incumbent.election.Elections.Listed;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Read;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Loss;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

/** S-10 and L-6: behaviour without a quorum, and how it is reported. */
abstract class DegradedChecks extends PredecessorChecks {
  @Test
  @BackendUse.Alone
  public final void s10_nothingChangesWithoutAQuorum() throws Exception {
    Loss loss = requiredLoss();
    Coordinator client = client("one");
    Contender first = contender("first");
    campaign(client, otherElection("held"), first, _ -> {});
    Leadership held = awaitLead(first, 1);
    Coordinator other = client("two");
    Step restore = loss.lose();
    Contender late = contender("late");
    try {
      campaign(other, late);
      watchFor(() -> !late.led().isEmpty());
      assertThat(late.led()).as("leaderships granted without a quorum").isEmpty();
      assertThatThrownBy(() ->
              requestOnce(
                  "a revocation", () -> client.elections().revoke(held.election(), held.token())))
          .as("the result of a change without a quorum")
          .isInstanceOf(IncumbentException.class);
    } finally {
      restore.run();
    }
  }

  @Test
  @BackendUse.Alone
  public final void s10_withoutAQuorumNoLeadershipOutlivesItsLease() throws Exception {
    Loss loss = requiredLoss();
    Leadership held = lead(shortLeaseClient("one"), contender("first"));
    Step restore = loss.lose();
    try {
      until("the lease has expired", () -> held.remaining().isZero());
    } finally {
      restore.run();
    }
  }

  /** {@code health()} and its observers report the loss of the quorum, and its recovery. */
  @Test
  @BackendUse.Alone
  public final void s10_healthTellsWhetherAnythingCanChange() throws Exception {
    Loss loss = requiredLoss();
    Coordinator client = client("one");
    until("the coordinator is available", () -> client.health().state() == State.AVAILABLE);
    List<State> states = new CopyOnWriteArrayList<>();
    client.observeHealth(health -> states.add(health.state()));
    until("the health observer is notified of the initial state", () -> !states.isEmpty());
    Step restore = loss.lose();
    try {
      until("the coordinator is unavailable", () -> client.health().state() != State.AVAILABLE);
      CoordinatorHealth health = client.health();
      assertThat(health.state()).isIn(State.DEGRADED, State.UNREACHABLE);
      assertThat(health.why()).isNotEmpty();
      until(
          "the health observer is notified of the change",
          () -> states.getLast() != State.AVAILABLE);
    } finally {
      restore.run();
    }
    until("the coordinator is available again", () -> client.health().state() == State.AVAILABLE);
    until(
        "the health observer is notified of the recovery",
        () -> states.getLast() == State.AVAILABLE);
  }

  /** Without a quorum, a linearizable read fails, and a stale read fails or is marked as stale. */
  @Test
  @BackendUse.Alone
  public final void s10_readsWithoutAQuorumSayThatTheyAreStale() throws Exception {
    Loss loss = requiredLoss();
    Coordinator client = client("one");
    lead(client("two"), contender("holder"));
    Step restore = loss.lose();
    try {
      assertThatThrownBy(() -> read(client, Freshness.LINEARIZABLE))
          .isInstanceOf(IncumbentException.class);
      assertThat(read(client, Freshness.STALE).linearizable()).isFalse();
    } catch (IncumbentException e) {
      assertThat(e.code().surelyNotApplied())
          .as("the failure means that nothing was applied")
          .isTrue();
    } finally {
      restore.run();
    }
  }

  /**
   * After the client is closed, the last state that a health observer receives is {@code CLOSED}.
   */
  @Test
  public final void health_isToldClosedLast() throws Exception {
    Coordinator client = client("one");
    List<State> states = new CopyOnWriteArrayList<>();
    client.observeHealth(health -> states.add(health.state()));
    until("the health observer is notified of the initial state", () -> !states.isEmpty());
    close(client);
    assertThat(client.health().state()).isEqualTo(State.CLOSED);
    until("the health observer is notified of the change", () -> states.getLast() == State.CLOSED);
  }

  /** A request that has waited for a lease is a problem of the client, and is not dropped. */
  @Test
  public final void l6_overdueRequestIsReportedUntilItIsAnswered() throws Exception {
    Coordinator client = shortLeaseClient("cut off");
    requireProblems(client);
    until("the coordinator is available", () -> client.health().state() == State.AVAILABLE);
    Step reconnect = cut(client);
    Contender late = contender("late");
    long startNanos = now();
    campaign(client, late);
    until("the request is reported", () -> isSlow(client));
    assertThat(since(startNanos)).isGreaterThanOrEqualTo(underTest().lease());
    heal(reconnect);
    awaitLead(late, 1);
    until("the report has ended", () -> !isSlow(client));
  }

  private static boolean isSlow(Coordinator client) {
    return client.problems().stream().anyMatch(it -> it.kind() == WorkProblem.Kind.SLOW);
  }

  private static void requireProblems(Coordinator client) throws NoSuchMethodException {
    if (client.getClass().getMethod("problems").isDefault()) {
      throw new TestAbortedException("skipped for a coordinator that lists no problems");
    }
  }

  private Loss requiredLoss() {
    return required(underTest().quorumLoss(), "whose backend cannot lose its quorum");
  }

  private Read<Optional<Listed>> read(Coordinator client, Freshness freshness) {
    return requestOnce("a read", () -> client.elections().find(election(), freshness));
  }
}

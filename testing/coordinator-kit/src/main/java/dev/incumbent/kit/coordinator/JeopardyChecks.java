package dev.incumbent.kit.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Leadership;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Jeopardy notifications while the coordinator is unresponsive, and what waits for them. */
abstract class JeopardyChecks extends ElectionChecks {
  /** A disconnected leader receives {@code onJeopardy}, and {@code onSafe} once it reconnects. */
  @Test
  public final void s7_tellsJeopardyAndTakesItBack() throws Exception {
    Coordinator client = mediumLeaseClient("cut off");
    Contender contender = contender("cut off");
    Leadership held = lead(client, contender);
    until("the leadership starts out of jeopardy", () -> !held.inJeopardy());
    Step reconnect = cut(client);
    until("inJeopardy() returns true", held::inJeopardy);
    until(
        "onJeopardy() is called",
        () -> contender.notifications().contains(Contender.Notification.JEOPARDY));
    assertThat(held.stopSignal().cause())
        .as("the stop signal of a leadership in jeopardy")
        .isEmpty();
    held.requireValid();
    heal(reconnect);
    until(
        "onSafe() is called",
        () -> contender.notifications().contains(Contender.Notification.SAFE));
    until("inJeopardy() returns false", () -> !held.inJeopardy());
    held.requireValid();
    assertThat(contender.notifications())
        .startsWith(Contender.Notification.JEOPARDY, Contender.Notification.SAFE);
  }

  /** The release waits for an {@code onJeopardy} callback that is still running. */
  @Test
  public final void s5_waitsForAWordOfJeopardyBeforeItReleases() throws Exception {
    WorkGate quiescing = gate();
    Contender first = contender("first").inJeopardy(quiescing::passUninterruptibly);
    Coordinator client = mediumLeaseClient("cut off");
    Candidacy candidacy =
        campaign(client, first, config -> config.drainBound(underTest().patience()));
    Leadership held = awaitLead(first, 1);
    Contender next = contender("next");
    enqueue(client("two"), next);
    Step reconnect = cut(client);
    until("onJeopardy() is called", quiescing::isReached);
    heal(reconnect);
    until("the leadership is out of jeopardy again", () -> !held.inJeopardy());
    CompletableFuture<Boolean> closing = runAsync(candidacy::close);
    until("the work has returned", () -> !first.returned().isEmpty());
    assertSuccessorWaitsForTheWork(held, next);
    quiescing.open();
    await("the call to close()", closing);
    awaitLead(next, 1);
  }
}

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
  @Test
  public final void s7_tellsJeopardyAndTakesItBack() throws Exception {
    Coordinator client = patientClient("cut off");
    Contender contender = contender("cut off");
    Leadership held = lead(client, contender);
    until("the leadership starts out of jeopardy", () -> !held.inJeopardy());
    Step mend = cut(client);
    until("inJeopardy() returns true", held::inJeopardy);
    until("onJeopardy() is called", () -> contender.words().contains(Contender.Word.JEOPARDY));
    assertThat(held.stopSignal().cause())
        .as("the stop signal of a leadership in jeopardy")
        .isEmpty();
    held.requireValid();
    mend(mend);
    until("onSafe() is called", () -> contender.words().contains(Contender.Word.SAFE));
    until("inJeopardy() returns false", () -> !held.inJeopardy());
    held.requireValid();
    assertThat(contender.words()).startsWith(Contender.Word.JEOPARDY, Contender.Word.SAFE);
  }

  @Test
  public final void s5_waitsForAWordOfJeopardyBeforeItReleases() throws Exception {
    WorkGate quiescing = gate();
    Contender first = contender("first").inJeopardy(quiescing::passStubbornly);
    Coordinator client = patientClient("cut off");
    Candidacy candidacy = campaign(client, first, config -> config.drainBound(under().patience()));
    Leadership held = awaitLead(first, 1);
    Contender next = contender("next");
    queueUp(client("two"), next);
    Step mend = cut(client);
    until("onJeopardy() is called", quiescing::isReached);
    mend(mend);
    until("the leadership is out of jeopardy again", () -> !held.inJeopardy());
    CompletableFuture<Boolean> closing = begin(candidacy::close);
    until("the work has returned", () -> !first.returned().isEmpty());
    assertNobodyLeadsBeforeItReturns(held, next);
    quiescing.open();
    answer("the call to close()", closing);
    awaitLead(next, 1);
  }
}

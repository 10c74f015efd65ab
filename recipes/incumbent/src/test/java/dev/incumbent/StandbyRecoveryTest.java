package dev.incumbent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.testing.Await;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A standby whose claim has failed reports that for as long as the cause holds. */
@Tag("client")
@Timeout(45) // Without a check, the report expires after 1 min, and the health after 2 min.
@Execution(ExecutionMode.CONCURRENT)
final class StandbyRecoveryTest {
  private final Replicas replicas = new Replicas();
  private final Incumbent standby = replicas.add("a");
  private final Coordinator client = standby.coordinator();
  private final AtomicInteger checks = new AtomicInteger();
  private volatile boolean checkFails;
  private volatile Runnable duringFirstCheck = () -> {};

  @AfterEach
  void close() {
    replicas.close();
  }

  @Test
  void recoversFromAnOutageThatNoCheckHasSeen() {
    failClaims(FailureCode.UNAVAILABLE);

    startLeader();

    Await.until(() -> client.health().canLead() && client.problems().isEmpty());
  }

  @Test
  void keepsTheCauseWhileNoOtherCandidateCanClaimEither() {
    failClaims(FailureCode.UNAVAILABLE);

    assertReportedDuring(3);
  }

  @Test
  void keepsARefusalThatTheCheckCannotSee() {
    failClaims(FailureCode.REJECTED);

    startLeader();

    assertReportedDuring(3);
  }

  @Test
  void keepsARefusalThatComesDuringThePreFlightCheck() {
    Candidacy first = startLeader();
    duringFirstCheck =
        () -> {
          first.close();
          Await.until(() -> !client.problems().isEmpty());
          startLeader();
        };

    failClaims(FailureCode.REJECTED);

    assertReportedDuring(2);
  }

  @Test
  void keepsACauseThatTheCheckConfirmsUntilItEnds() {
    checkFails = true;
    failClaims(FailureCode.UNAVAILABLE);
    startLeader();
    assertReportedDuring(2);

    checkFails = false;

    Await.until(() -> client.health().canLead() && client.problems().isEmpty());
  }

  @Test
  @Tag("long")
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  void keepsAConfirmedCauseBeyondItsRetention() {
    checkFails = true;
    failClaims(FailureCode.UNAVAILABLE);

    startLeader();

    assertReportedDuring(27);
  }

  private void assertReportedDuring(int moreChecks) {
    for (int i = 0; i < moreChecks; i++) {
      int before = checks.get();
      Await.until(() -> {
        assertThat(client.health().why()).contains("read-only");
        assertThat(client.problems())
            .extracting(WorkProblem::kind)
            .contains(WorkProblem.Kind.CANNOT_CLAIM);
        return checks.get() > before;
      });
    }
  }

  private Candidacy startLeader() {
    Candidacy leader = replicas.add("b").lead("ledger", it -> it.stopSignal().await());
    Await.until(() -> leader.findLeadership().isPresent());
    return leader;
  }

  private void failClaims(FailureCode code) {
    Fence fence =
        new Fence() {
          @Override
          public String name() {
            return "database";
          }

          @Override
          public void claim(Claim claim) {
            throw Failure.of(code, "the server is read-only").toException();
          }

          @Override
          public void rehearse() {
            if (checks.incrementAndGet() == 1) {
              duringFirstCheck.run();
            }
            if (checkFails) {
              throw new IllegalStateException("the server is read-only");
            }
          }
        };
    standby.lead("ledger", LeadOptions.defaults().fencedBy(fence), it -> it.stopSignal().await());
    Await.until(() -> !client.problems().isEmpty());
  }
}

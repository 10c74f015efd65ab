package dev.incumbent.coordinators.outages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.LeadOptions;
import dev.incumbent.coordinators.run.RunnableJar;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.Revocation;
import dev.incumbent.election.StopSignal.Cause;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.ConfirmingFence;
import dev.incumbent.fencing.FencingAction;
import dev.incumbent.fencing.FencingStep;
import dev.incumbent.fencing.FencingTarget;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What L-11 does not promise, and the operator's remedy. */
@Tag("postgresql")
final class OutageLimitsTest extends OutageFixture {
  @TempDir Path directory;

  @Test
  void l11_movingTheFenceStopsItWithoutACoordinator() throws Exception {
    Replica leader = leader().isolate();
    Leadership first = leader.leadership;
    elections.stop();
    String advice =
        leader.incumbent.coordinator().problems().stream()
            .map(it -> it.cause())
            .filter(it -> it.contains("--to-cluster "))
            .findAny()
            .orElseThrow();
    String cluster = advice.substring(advice.lastIndexOf(' ') + 1);

    var moved =
        RunnableJar.run(
            directory,
            List.of(),
            "fence",
            "move",
            "--url",
            database.url(),
            "--scope",
            "orders",
            "--to-election",
            "orders",
            "--to-cluster",
            cluster);

    assertThat(moved.exitCode()).as(moved.text()).isZero();
    leader.assertWriteIsRejected();
    assertThat(leader.awaitStop()).isEqualTo(Cause.LOST);

    elections.start();
    leader.toCoordinator.mend();
    leader.awaitLeading().write();
    assertThat(leader.leadership.token()).isGreaterThan(first.token());
  }

  @Test
  void l11_aRevocationInAPausedElectionReachesItOnlyWhenItReconnects() throws Exception {
    Replica leader = leader().isolate();

    operate(new OperatorAct.Pause());
    Await.answer(operator.elections().revoke(Leading.ORDERS, leader.leadership.token()));

    leader.assertKeepsWriting();
    leader.toCoordinator.mend();
    assertThat(leader.awaitStop()).isEqualTo(Cause.LOST);
  }

  @ParameterizedTest
  @ValueSource(strings = {"fence retire", "predecessor forget", "confirm-dead"})
  void l11_aSuccessorWithoutTheFenceLeadsOnlyAfterARepairAndThenBesideIt(String repair)
      throws Exception {
    Replica leader = leader().isolate();
    Replica unfenced = new Replica("unfenced").campaign(LeadOptions.defaults());
    Await.until(
        () -> unfenced.incumbent.coordinator().health().why().contains("not configured to claim"));
    assertThat(unfenced.led).isEmpty();

    operate(
        switch (repair) {
          case "fence retire" -> new OperatorAct.RetireFence("database");
          case "predecessor forget" -> new OperatorAct.ForgetPredecessor(leader.leadership.token());
          default -> new OperatorAct.ConfirmDead(leader.leadership.token());
        });

    unfenced.awaitLeading();
    leader.assertKeepsWriting();
  }

  @ParameterizedTest
  @ValueSource(strings = {"deleted", "lost"})
  void l11_soItDoesOnceTheElectionIsGone(String how) throws Exception {
    Replica leader = leader().isolate();

    if (how.equals("deleted")) {
      Await.answer(operator.elections().remove(Leading.ORDERS));
    } else {
      sql(elections, "DELETE FROM incumbent_election");
    }

    new Replica("unfenced").campaign(LeadOptions.defaults()).awaitLeading();
    leader.assertKeepsWriting();
  }

  /** A copy of the database is also what a second writable primary has. */
  @Test
  void l11_aClaimInAnotherDatabaseDoesNotStopIt() throws Exception {
    Replica leader = leader().isolate();
    PostgresServer copy = database.lagging();
    closeLater(copy::destroy);
    Replica successor = new Replica("successor", copy, TTL);

    successor.campaign(successor.options()).awaitLeading().write();

    leader.assertKeepsWriting();
  }

  @Test
  void l11_itCanOverlapWithAnAfterLeaseSuccessorAndItsFencingAction() throws Exception {
    Replica leader = new Replica("leader");
    LosesDenials fence = new LosesDenials((ConfirmingFence) leader.data.fence());
    leader.campaign(leader.options().fencedBy(fence)).awaitLeading().isolate();
    CompletableFuture<Duration> leftAtAction = new CompletableFuture<>();
    FencingAction action =
        new FencingAction() {
          @Override
          public String name() {
            return "observe";
          }

          @Override
          public void fence(FencingTarget target) {
            leftAtAction.complete(leader.leadership.remaining());
          }
        };
    Replica successor = new Replica("successor");

    successor.campaign(
        LeadOptions.defaults()
            .fencedBy(successor.data.fence())
            .campaign(it ->
                it.revocation(Revocation.AFTER_LEASE)
                    .fencePredecessors(FencingStep.must(action, TTL))));

    assertThat(Await.answer(leftAtAction)).isPositive().isLessThan(TTL);
    leader.assertWriteIsRejected();
    assertThat(leader.awaitStop()).isEqualTo(Cause.LOST);
  }

  private void operate(OperatorAct act) throws Exception {
    Await.answer(operator.elections().operate(Leading.ORDERS, act));
  }

  /** The longest overlap: the leader never hears that it was replaced. */
  private record LosesDenials(ConfirmingFence fence) implements ConfirmingFence {
    @Override
    public String name() {
      return fence.name();
    }

    @Override
    public void claim(Claim claim) throws InterruptedException {
      fence.claim(claim);
    }

    @Override
    public boolean confirms(Claim claim) throws Exception {
      if (!fence.confirms(claim)) {
        throw new IOException("the answer was lost");
      }
      return true;
    }
  }
}

package dev.incumbent.coordinators.outages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.HealthConfig;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal.Cause;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.locks.Locks;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.Outages;
import dev.incumbent.testing.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/** What L-11 promises. */
@Tag("postgresql")
final class SurvivingLeaderTest extends OutageFixture {
  @Test
  void l11_keepsWritingWhileTheCoordinatorIsFrozenOrDown() throws Exception {
    Replica leader = leader();
    Replica standby = standby();
    Coordinator client = leader.incumbent.coordinator();

    standby.toCoordinator.fallSilent();
    leader.toCoordinator.fallSilent();
    Outages.awaitSurviving(client, leader.leadership);
    leader.assertKeepsWriting();
    leader.toCoordinator.mend();
    standby.toCoordinator.mend();
    Await.until(() -> !Outages.isSurviving(client));
    elections.stop();
    Outages.awaitSurviving(client, leader.leadership);

    assertThat(client.health().canLead()).isFalse();
    assertThat(leader.leadership.remaining()).isPositive().isLessThan(TTL);
    leader.write();
    assertThat(standby.led).isEmpty();
  }

  @Test
  void l11_stopsAtTheLimit() throws Exception {
    Replica leader = new Replica("leader");
    leader.campaign(leader.options().surviveOutages(TTL.multipliedBy(2))).awaitLeading().isolate();

    assertThat(leader.awaitStop()).isEqualTo(Cause.LOST);
    leader.assertWriteIsRejected();
    assertThat(Outages.isSurviving(leader.incumbent.coordinator())).isFalse();
  }

  @Test
  void l11_anIsolatedLeaderIsRejectedAndStopsOnceItIsReplaced() throws Exception {
    Replica leader = leader();
    Replica standby = standby();

    leader.toCoordinator.cut();
    standby.awaitLeading();

    leader.assertWriteIsRejected();
    assertThat(leader.awaitStop()).isEqualTo(Cause.LOST);
    standby.write();
  }

  @Test
  void l11_anIdleOneStopsTooAndBecomesAStandby() throws Exception {
    Replica leader = leader().isolate();
    Replica successor = new Replica("successor");

    successor.campaign(successor.options()).awaitLeading();

    assertThat(leader.awaitStop()).isEqualTo(Cause.LOST);
    leader.toCoordinator.mend();
    Leading.awaitQueue(operator);
    successor.write();
  }

  @Test
  void l11_keepsItsTokenIfItReconnectsBeforeItIsReplaced() throws Exception {
    Replica leader = leader();
    Replica standby = standby();
    standby.toCoordinator.cut();
    leader.isolate();

    standby.toCoordinator.mend();
    leader.toCoordinator.mend();

    Await.until(() -> !Outages.isSurviving(leader.incumbent.coordinator()));
    leader.assertKeepsWriting();
    assertThat(standby.led).isEmpty();
  }

  @Test
  void s2_cutOffFromBothItStopsBeforeItsSuccessorStarts() throws Exception {
    Replica leader = leader();
    Replica standby = standby();

    leader.toFence.fallSilent();
    leader.toCoordinator.fallSilent();

    Leadership next = Leading.next(standby.led);
    assertThat(leader.leadership.remaining()).isZero();
    assertThat(next.token()).isGreaterThan(leader.leadership.token());
  }

  @Test
  void l1_ifItVanishesInAnOutageANewcomerLeadsAfterwards() throws Exception {
    Replica leader = leader().isolate();
    elections.stop();
    leader.toFence.cut();
    assertThat(leader.awaitStop()).isEqualTo(Cause.LOST);

    elections.start();

    Replica newcomer = new Replica("newcomer");
    newcomer
        .campaign(
            newcomer.options().campaign(CampaignConfig.Builder::onlyIfVacant).again(Duration.ZERO))
        .awaitLeading()
        .write();
  }

  @Test
  void l11_aCoordinatorThatOnlyBlocksWritesIsAnOutageToo() throws Exception {
    Replica leader = leader();

    try (Connection blocker = DriverManager.getConnection(elections.url())) {
      blocker.setAutoCommit(false);
      blocker.createStatement().execute("LOCK incumbent_election IN SHARE MODE");
      Outages.awaitSurviving(leader.incumbent.coordinator(), leader.leadership);
      leader.assertKeepsWriting();
    }
  }

  @Test
  void l11_aStandbyOfTheFenceDoesNotConfirm() throws Exception {
    Replica leader = leader();
    PostgresServer standby = database.standbyFromBackup();
    closeLater(standby::destroy);

    leader.toFence.leadTo(standby.port());
    leader.toFence.reset();
    leader.toCoordinator.cut();

    leader.assertStopsAtItsOrdinaryDeadline();
  }

  @Test
  void l11_oneOfTwoFencesThatHangsLeavesTheOrdinaryDeadline() throws Exception {
    PostgresServer other = newDatabase();
    TcpProxy toOther = closeLater(new TcpProxy(other.port()));
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(other.url(toOther.port()));
    FencedDataSource second = FencedDataSource.builder(source).name("second").build();
    second.create();
    Replica leader = new Replica("leader");
    leader.campaign(leader.options().fencedBy(leader.data.fence(), second.fence())).awaitLeading();

    toOther.fallSilent();
    leader.toCoordinator.cut();

    leader.assertStopsAtItsOrdinaryDeadline();
  }

  @Test
  void l11_oneSilentConnectionToTheFenceDoesNotEndIt() throws Exception {
    Replica leader = new Replica("leader", database, TTL.multipliedBy(2));
    leader.pool.setValidationTimeout(250);
    closeLater(leader.data.reserveClaimConnections());
    leader.campaign(leader.options()).awaitLeading().isolate();

    leader.toFence.strandConnections();

    assertThat(leader.leadership.stopSignal().await(TTL.multipliedBy(2))).isFalse();
  }

  @Test
  void l11_anExhaustedPoolLeavesTheOrdinaryDeadline() throws Exception {
    Replica leader = leader();
    borrow(leader, leader.pool.getMaximumPoolSize());

    leader.toCoordinator.cut();

    leader.assertStopsAtItsOrdinaryDeadline();
  }

  @Test
  void l11_unlessConnectionsAreReserved() throws Exception {
    Replica leader = leader();
    closeLater(leader.data.reserveClaimConnections());
    borrow(leader, leader.pool.getMaximumPoolSize() - FencedDataSource.CLAIM_CONNECTIONS);

    leader.isolate();

    assertThat(leader.leadership.stopSignal().await(TTL)).isFalse();
  }

  private void borrow(Replica replica, int connections) throws SQLException {
    for (int i = 0; i < connections; i++) {
      closeLater(replica.pool.getConnection());
    }
  }

  @Test
  void l11_aFenceThatWasRolledBackEndsIt() throws Exception {
    Replica leader = leader().isolate();

    sql(database, "UPDATE incumbent_fence SET token = 0, grant_id = '' WHERE scope = 'orders'");

    assertThat(leader.awaitStop()).isEqualTo(Cause.LOST);
  }

  @Test
  void s5_closingEndsIt() throws Exception {
    Replica leader = leader().isolate();

    leader.incumbent.close();

    assertThat(leader.leadership.stopSignal().cause()).contains(Cause.CLOSING);
    assertThat(leader.leadership.remaining()).isZero();
  }

  @Test
  void s5_aFailedHealthCheckEndsIt() throws Exception {
    AtomicBoolean isBroken = new AtomicBoolean();
    HealthConfig health =
        HealthConfig.of(
                () -> {
                  if (isBroken.get()) {
                    throw new IOException("no broker");
                  }
                })
            .every(Duration.ofSeconds(1), Duration.ofSeconds(1));
    Replica leader = new Replica("leader");
    leader.campaign(leader.options().campaign(it -> it.health(health))).awaitLeading().isolate();

    isBroken.set(true);

    assertThat(leader.awaitStop()).isEqualTo(Cause.UNHEALTHY);
    Await.until(() -> leader.leadership.remaining().isZero());
  }

  @Test
  void s5_theMaximumTenureEndsIt() throws Exception {
    Replica leader = new Replica("leader");
    leader.campaign(leader.options().campaign(it -> it.maxTenure(TTL.multipliedBy(3))));

    leader.awaitLeading().isolate();

    assertThat(leader.awaitStop()).isEqualTo(Cause.HANDOVER);
    Await.until(() -> leader.leadership.remaining().isZero());
  }

  @Test
  void l11_locksAndJobsStayUnavailable() throws Exception {
    Replica leader = leader();
    Locks locks = Locks.builder(leader.incumbent, "orders").fencedBy(leader.data.fence()).build();
    AtomicInteger runs = new AtomicInteger();
    leader.pool.setMaximumPoolSize(10);
    Jobs jobs = closeLater(Jobs.builder(leader.incumbent, leader.data).build());
    jobs.schedule(JobDefinition.onRequest("report"), _ -> runs.incrementAndGet());
    leader.isolate();

    Await.until(() -> jobs.runNow("report"));
    assertThatThrownBy(() -> locks.call("key", Duration.ofSeconds(1), _ -> runs.incrementAndGet()))
        .isInstanceOf(IncumbentException.class);
    leader.assertKeepsWriting();
    assertThat(runs).hasValue(0);

    leader.toCoordinator.mend();
    Await.until(() -> runs.get() == 1);
  }

  @Test
  void l4_withACoordinatorHandOversAndRevocationsAreUnchanged() throws Exception {
    Replica leader = leader();
    Replica standby = standby();

    Await.answer(leader.candidacy.handOver(new CandidateName("standby")));
    assertThat(leader.awaitStop()).isEqualTo(Cause.HANDOVER);
    standby.awaitLeading();
    Leading.awaitQueue(operator);
    Await.answer(operator.elections().revoke(Leading.ORDERS, standby.leadership.token()));
    standby.awaitStop();
    leader.awaitLeading();
    leader.candidacy.close();

    standby.awaitLeading().write();
  }

  @Test
  void s1_afterARollbackOfTheCoordinatorTheNextTokenIsHigher() throws Exception {
    Replica leader = leader();
    PostgresServer backup = elections.lagging();
    closeLater(backup::destroy);
    Await.answer(operator.elections().revoke(Leading.ORDERS, leader.leadership.token()));
    Leadership second = leader.awaitLeading().isolate().leadership;

    leader.toCoordinator.leadTo(backup.port());
    leader.toCoordinator.mend();

    assertThat(leader.awaitStop()).isEqualTo(Cause.LOST);
    leader.awaitLeading().write();
    assertThat(leader.leadership.token()).isGreaterThan(second.token());
  }
}

package dev.incumbent.coordinators.jdbc;

import static dev.incumbent.testing.Leading.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Leadership;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.PgBouncer;
import dev.incumbent.testing.PostgresServer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shared renewals on PostgreSQL, also through a failover and behind PgBouncer. */
@Tag("postgresql")
final class PostgresSharedRenewalsTest extends SqlSharedRenewalsContract {
  private PostgresServer primary;

  @Override
  protected StoreServer begin() throws Exception {
    primary = PostgresServer.begin();
    return primary;
  }

  @Override
  String url(int port, String user) {
    return primary.url(port).replace("user=postgres", "user=" + user);
  }

  @Override
  String userStatement(String user) {
    return "CREATE USER " + user;
  }

  @Test
  void holderThatMayNotWriteHeartbeatsRenewsEachRecord() throws Exception {
    createUser("app", "SELECT, INSERT, UPDATE");
    Stores.execute(
        primary.url(),
        "ALTER TABLE incumbent_election ENABLE ROW LEVEL SECURITY",
        "CREATE POLICY idle ON incumbent_election USING (election LIKE 'idle-%')");
    Coordinator holder = connect(url(primary.port(), "app"), it -> it);

    assertIsAlwaysRewritten(leadMany(holder, defaultThreshold()));

    assertThat(holder.health().why()).isEmpty();
  }

  private PostgresServer laggingReplica() throws Exception {
    PostgresServer replica = primary.lagging();
    AutoCloseable _ = closedLater(replica::stop);
    return replica;
  }

  /** The standby moves to a replica that lacks more than a TTL of heartbeats. */
  @Test
  void s2_standbyWaitsForTheLeaseAfterAFailoverThatLosesHeartbeats() throws Exception {
    TcpProxy holders = proxy();
    TcpProxy standbys = proxy();
    Leadership leader = Leading.within(Leading.lead(connect(holders.port(), true), "holder"));
    CompletableFuture<Duration> overlap = overlapWith(leader, connect(standbys.port(), true));
    Leading.awaitQueue(probe().client());
    probe().await(ORDERS);
    PostgresServer replica = laggingReplica();
    standbys.fallSilent();
    awaitQuiescentTtl(leader);

    holders.fallSilent();
    standbys.leadTo(replica.port());
    standbys.mend();

    assertThat(Await.answer(overlap)).isZero();
  }

  @Test
  void holderContinuesOnAReplicaThatLostItsHeartbeats() throws Exception {
    TcpProxy address = proxy();
    Leadership leader = Leading.within(Leading.lead(connect(address.port(), true), "holder"));
    CompletableFuture<Duration> overlap = overlapWith(leader, connect(address.port(), true));
    Leading.awaitQueue(probe().client());
    probe().await(ORDERS);
    PostgresServer replica = laggingReplica();
    Leading.awaitRenewal(leader);
    Leading.awaitRenewal(leader);

    address.leadTo(replica.port());
    address.reset();

    long startNanos = System.nanoTime();
    while (System.nanoTime() - startNanos < 2 * TTL.toNanos()) {
      Leading.awaitRenewal(leader);
    }
    assertThat(overlap).isNotDone();
  }

  @Test
  void s2_holderBehindPgBouncerNoticesThatItsQuiescentRowIsDeleted() throws Exception {
    PgBouncer pooler = closedLater(PgBouncer.before(primary.port()));

    assertNoticesADeletion(
        leadMany(connect(primary.url(pooler.port()), it -> it), defaultThreshold()));
  }

  @Test
  void s2_notifiedStandbyTakesOverFromAHolderBehindPgBouncer() throws Exception {
    PgBouncer pooler = closedLater(PgBouncer.before(primary.port()));
    TcpProxy holders = closedLater(new TcpProxy(pooler.port()));
    Leadership leader = Leading.within(Leading.lead(connect(holders.port(), true), "holder"));
    Coordinator standby = connect(primary.port(), false);
    CompletableFuture<Duration> overlap = overlapWith(leader, standby);
    Leading.awaitQueue(standby);
    awaitQuiescentTtl(leader);
    assertThat(overlap).isNotDone();

    holders.fallSilent();

    assertThat(Await.answer(overlap)).isZero();
    holders.mend();
  }

  @Test
  void s2_standbyBehindPgBouncerPollsTheHeartbeat() throws Exception {
    PgBouncer pooler = closedLater(PgBouncer.before(primary.port()));
    TcpProxy holders = proxy();
    Leadership leader = Leading.within(Leading.lead(connect(holders.port(), true), "holder"));
    Coordinator standby = connect(pooler.port(), true);
    CompletableFuture<Duration> overlap = overlapWith(leader, standby);
    Leading.awaitQueue(standby);
    awaitQuiescentTtl(leader);
    assertThat(overlap).isNotDone();

    holders.fallSilent();

    assertThat(Await.answer(overlap)).isZero();
    holders.mend();
  }
}

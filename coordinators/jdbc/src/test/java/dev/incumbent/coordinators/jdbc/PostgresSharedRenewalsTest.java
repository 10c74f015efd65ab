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
import dev.incumbent.testing.SharedRenewalsContract;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shared renewals on PostgreSQL, also through a failover and behind PgBouncer. */
@Tag("postgresql")
final class PostgresSharedRenewalsTest extends SharedRenewalsContract {
  private PostgresServer primary;

  @Override
  protected StoreServer begin() throws Exception {
    primary = PostgresServer.begin();
    return primary;
  }

  private PostgresServer laggingReplica() throws Exception {
    PostgresServer replica = primary.lagging();
    AutoCloseable unused = closedLater(replica::stop);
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

  /** It receives no notifications there, so it could miss a revocation. */
  @Test
  void holderBehindPgBouncerRewritesEveryRecord() throws Exception {
    PgBouncer pooler = closedLater(PgBouncer.before(primary.port()));

    assertIsAlwaysRewritten(Leading.within(Leading.lead(connect(pooler.port(), true), "holder")));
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

package dev.incumbent.coordinators.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A grant that claims the fence, under faults. {@link MixedLockedCountersTest} adds releases. */
@Tag("postgresql")
final class JointClaimFaultsTest extends JointClaimFixture {
  @Test
  void s4_aLostReplyRunsTheBodyOnce() throws Exception {
    TcpProxy proxy = new TcpProxy(server.port());
    closeLater(proxy);
    Replica a = joined(pool(server.url(proxy.port()) + "&prepareThreshold=0"));
    sql("TRUNCATE entry");
    proxy.swallowRepliesTo("claimed AS");
    FutureTask<Long> call = async(() -> a.write(0));
    Await.until(() -> sql(HELD));
    assertThat(sql("SELECT FROM entry")).isFalse();
    proxy.mend();
    call.get();
    assertThat(sql("SELECT FROM entry HAVING count(*) = 1")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void s4_theBodyWaitsForAStandbyThatDidNotConfirmTheCommit(int key) throws Exception {
    Replica a = joined();
    requireStandby("absent");
    FutureTask<Boolean> call = async(() -> a.locks.call(key, WAIT, _ -> true));
    String confirms = " AND query LIKE '%emit_message%'";
    Await.until(() -> {
      sql("SELECT pg_cancel_backend(pid)" + WAITERS + confirms.replace("LIKE", "NOT LIKE"));
      return call.isDone() || sql("SELECT" + WAITERS + confirms);
    });
    assertThat(call).isNotDone();
    requireStandby("");
    assertThat(call.get()).isTrue();
  }

  @Test
  void s1_continuesAfterAFailoverThatLosesGrantsAndClaims() throws Exception {
    TcpProxy proxy = new TcpProxy(server.port());
    closeLater(proxy);
    HikariDataSource pool = pool(server.url(proxy.port()));
    Replica a = new Replica(pool, Duration.ofSeconds(5));
    a.awaitJoint();
    PostgresServer lagging = server.lagging();
    closeLater(lagging::destroy);
    closeLater(a.incumbent);
    long lost = a.write(0);

    proxy.leadTo(lagging.port());
    server.destroy();
    pool.getHikariPoolMXBean().softEvictConnections();
    admin.setUrl(lagging.url());
    assertThat(a.write(0)).isGreaterThan(lost);
    a.awaitJoint();
  }

  @Test
  void s1_exceedsTheFenceAfterARestoreOfTheElectionsAlone() throws Exception {
    Replica a = joined();
    sql("UPDATE incumbent_fence SET token = token + 500 WHERE scope <> '*'");
    assertThat(a.write(0)).isGreaterThan(500);
  }

  @Test
  void s3_endsTheTransactionOfAFrozenHolderBeforeTheBody() throws Exception {
    Replica next = joined();
    Replica frozen = joined();
    Connection open = frozen.locks.call(0, WAIT, it -> begin(claimOf(it, "public") + " FOR SHARE"));
    boolean survived = next.locks.call(0, WAIT, _ -> open.isValid(0));
    assertThat(survived).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "&stringtype=unspecified", "&preferQueryMode=simple", "&prepareThreshold=-1"})
  void s4_aLockedFenceTableStopsNeitherGrantsNorRenewals(String setting) throws Exception {
    Replica a = new Replica(pool(server.url() + setting), Duration.ofSeconds(6));
    for (int i = 0; i < 4; i++) {
      if (setting.endsWith("=simple") || setting.endsWith("=-1")) {
        a.write(0); // The timeout would not apply, so these claim separately.
      } else {
        a.awaitJoint();
      }
    }
    Await.until(() -> !sql(HELD));
    FutureTask<Long> blocked =
        a.locks.call(
            1,
            WAIT,
            held -> {
              try (Connection migration = begin("LOCK incumbent_fence; DELETE FROM entry")) {
                sql("DELETE FROM written");
                FutureTask<Long> call = async(() -> a.write(0));
                Await.until(() -> sql(HELD + " HAVING count(*) = 2"));
                Await.until(() ->
                    sql(
                        "SELECT FROM written WHERE election = '%s' HAVING count(*) > 1"
                            .formatted(held.election())));
                // Without its timeout, the abandoned statement would still be waiting.
                assertThat(
                        sql(
                            "SELECT FROM pg_stat_activity WHERE wait_event = 'relation' AND query LIKE '%WITH w AS%'"))
                    .isFalse();
                assertThat(call).isNotDone();
                migration.commit();
                return call;
              }
            });
    assertThat(blocked.get()).isPositive();
  }

  @Test
  void aMigrationThatLocksBothTablesIsNoDeadlockVictim() throws Exception {
    Replica a = joined();
    Connection migration = begin("LOCK incumbent_fence");
    FutureTask<Long> call = async(() -> a.write(0));
    Await.until(() -> sql("SELECT FROM pg_locks WHERE NOT granted"));
    migration.createStatement().execute("LOCK incumbent_election");
    migration.commit();
    assertThat(call.get()).isPositive();
  }

  @Test
  void s4_anUncommittedFenceRowDelaysOnlyItsOwnBody() throws Exception {
    Replica a = joined();
    Connection open =
        begin(
            "INSERT INTO incumbent_fence SELECT '%1$s', cluster_id, '%1$s', 500, '' FROM incumbent_fence WHERE scope <> '*'"
                .formatted(a.locks.electionOf(1)));
    FutureTask<Long> call = async(() -> a.write(1));
    Await.until(() -> sql(HELD));
    a.write(2);
    assertThat(call).isNotDone();
    open.commit();
    assertThat(call.get()).isGreaterThan(500);
  }

  @ParameterizedTest
  @ValueSource(strings = {"DROP TABLE incumbent_fence", "TRUNCATE incumbent_fence"})
  void s3_noBodyRunsWithoutTheFence(String loss) throws Exception {
    Replica a = joined();
    sql(loss);
    for (int key : List.of(0, 1)) {
      assertThatThrownBy(() -> a.locks.call(key, Duration.ofSeconds(1), it -> it))
          .isInstanceOf(IncumbentException.class);
    }
    a.database.create();
    a.write(2);
  }

  @Test
  void k1_claimsEachGrantOfBatchesThatAlsoHaveOtherWrites() throws Exception {
    List<Replica> replicas = List.of(joined(), joined());
    AtomicBoolean stopped = new AtomicBoolean();
    List<FutureTask<Boolean>> callers = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      Replica replica = replicas.get(i % 2);
      int key = i % 13;
      callers.add(
          async(() -> {
            while (!stopped.get()) {
              replica.write(key);
            }
            return true;
          }));
    }
    try {
      Await.until(() -> sql("SELECT FROM entry HAVING count(*) > 300"));
      Await.until(() ->
          sql(
              "SELECT FROM incumbent_fence f JOIN written w ON id = f.xmin AND w.election <> scope"));
    } finally {
      stopped.set(true);
    }
    for (FutureTask<Boolean> caller : callers) {
      assertThat(caller.get()).isTrue();
    }
  }
}

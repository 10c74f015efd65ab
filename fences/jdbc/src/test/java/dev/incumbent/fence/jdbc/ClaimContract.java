package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.ElectionName;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** What a claim does, on every database. */
abstract class ClaimContract {
  private final RecordingCounters counters = new RecordingCounters();

  abstract Database database();

  @Test
  final void raisesTheTokenAndRecordsTheGrant() throws Exception {
    Scene scene = Scene.created(database());
    scene.fence(counters).claim(Scene.claim(5));
    FenceRecord record = scene.fence().findRecord().orElseThrow();
    assertThat(record.token()).isEqualTo(5);
    assertThat(record.grant()).isEqualTo(Scene.grant(5).toString());
    assertThat(record.space()).isEqualTo(Scene.SPACE);
    assertThat(record.claimedAt()).isPresent();
    assertThat(counters.of("claims.made")).isEqualTo(1);
  }

  @Test
  final void l11_confirmsFromNoEarlierSnapshotWithAutocommitOff() throws Exception {
    for (int level : database().isolationLevels()) {
      Scene scene = Scene.claimed(database(), 5);
      DataSource atLevel = new AtLevel(database().dataSource(), level);
      try (OneConnectionPool pool = new OneConnectionPool(atLevel, false)) {
        JdbcFence fence = JdbcFence.of(pool, scene.scope(), "ledger");
        assertThat(fence.confirms(Scene.claim(5))).as("level %d", level).isTrue();
        scene.fence().claim(Scene.claim(6));

        assertThat(fence.confirms(Scene.claim(5))).as("level %d", level).isFalse();
        assertThat(fence.confirms(Scene.claim(6))).as("level %d", level).isTrue();
        pool.assertClean();
      }
    }
  }

  /** Some databases cannot tell that transaction from one that has written, and reject it. */
  @Test
  final void l11_confirmsNothingFromTheSnapshotOfAValidationQuery() throws Exception {
    for (int level : database().isolationLevels()) {
      Scene scene = Scene.claimed(database(), 5);
      DataSource atLevel = new AtLevel(database().dataSource(), level);
      try (OneConnectionPool pool = new OneConnectionPool(atLevel, false)) {
        try (Connection validated = pool.getConnection()) {
          assertThat(scene.read(validated)).isEmpty();
        }
        scene.fence().claim(Scene.claim(6));

        try {
          JdbcFence fence = JdbcFence.of(pool, scene.scope(), "ledger");
          assertThat(fence.confirms(Scene.claim(5))).as("level %d", level).isFalse();
        } catch (RejectedException _) {
          assertThat(database().dialect()).isNotIn(SqlDialect.POSTGRESQL, SqlDialect.H2);
        }
      }
    }
  }

  @Test
  final void l11_confirmsBesideTheLeadersOpenTransaction() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    try (Connection holder = scene.openTransactionOfToken5()) {
      scene.write(holder, "open", 5);
      assertThat(scene.fence().confirms(Scene.claim(5))).isTrue();
      holder.commit();
    }
  }

  @Test
  final void l11_confirmsNothingWithoutItsRow() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    scene.loseRow();
    assertThat(scene.fence().confirms(Scene.claim(5))).isFalse();
  }

  @Test
  final void consecutiveClaimsReuseTheirThreadsAndLeaveNoneBehind() throws Exception {
    Scene scene = Scene.created(database());
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    DataSource recording =
        new DataSourceAround(database().dataSource()) {
          @Override
          Connection changed(Connection connection) {
            threads.add(Thread.currentThread());
            return connection;
          }
        };
    JdbcFence fence = JdbcFence.of(recording, scene.scope(), "ledger");
    for (int token = 1; token <= 30; token++) {
      fence.claim(Scene.claim(token));
    }

    // A claim can arrive just before its predecessor's thread is idle, and a slow one needs two.
    assertThat(threads).hasSizeLessThan(15).doesNotContain(Thread.currentThread());
    Await.until("the threads have ended", () -> threads.stream().noneMatch(Thread::isAlive));
  }

  @Test
  final void countsAStaleClaim() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    assertThatThrownBy(() -> scene.fence(counters).claim(Scene.claim(4)))
        .isInstanceOf(StaleTokenException.class);
    assertThat(counters.of("claims.stale.refused")).isEqualTo(1);
  }

  @Test
  final void aPreflightCheckDoesNotClaim() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    scene.fence(counters).rehearse();
    assertThat(scene.fenceToken()).isEqualTo(5);
    assertThat(counters.of("claims.made")).isZero();
  }

  @Test
  final void aPreflightCheckDetectsAMissingScope() throws Exception {
    Scene scene = Scene.bare(database());
    assertThatThrownBy(() -> scene.fence().rehearse())
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("createScope(");
  }

  @Test
  final void refusesAMissingTable() {
    JdbcFence fence = JdbcFence.of(database().emptyDataSource(), "counter", "sql");
    assertThatThrownBy(() -> fence.claim(Scene.claim(5)))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("create()");
  }

  @Test
  final void failsImmediatelyWithoutADatabase() {
    DataSource nowhere = database().unreachableDataSource();
    assertThatThrownBy(() -> JdbcFence.of(nowhere, "counter", "sql").claim(Scene.claim(5)))
        .isInstanceOf(UnavailableException.class)
        .hasCauseInstanceOf(SQLException.class);
  }

  @Test
  final void createsAScopeOnceAndForOneTokenSpace() throws Exception {
    Scene scene = Scene.bare(database());
    assertThat(scene.fence().createScope(Scene.SPACE)).isTrue();
    assertThat(scene.fence().createScope(Scene.SPACE)).isFalse();
    assertThatThrownBy(
            () -> scene.fence().createScope(new TokenSpace("cluster-1", new ElectionName("stock"))))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining(
            "belongs to the token space " + Scene.SPACE + ", not to cluster-1/stock")
        .hasMessageContaining("incumbent fence move");
  }

  @Test
  final void returnsTheConnectionInItsOriginalState() throws Exception {
    Scene scene = Scene.created(database());
    try (OneConnectionPool pool = new OneConnectionPool(database().dataSource(), false)) {
      JdbcFence.of(pool, scene.scope(), "ledger").claim(Scene.claim(5));
      pool.assertClean();
    }
  }

  /** Quarkus' pool reports a result set that only its statement closes as a leak. */
  @Test
  final void closesEveryResultSet() throws Exception {
    Scene scene = Scene.created(database());
    AtomicInteger open = new AtomicInteger();
    DataSource counted =
        new DataSourceAround(database().dataSource()) {
          @Override
          Connection changed(Connection connection) {
            return ConnectionAround.countingResultSets(Connection.class, connection, open);
          }
        };
    JdbcFence.of(JdbcFenceConfig.of(counted, scene.scope(), "ledger").build())
        .claim(Scene.claim(5));
    Await.until("all result sets are closed", () -> open.get() == 0);
  }
}

package dev.incumbent.fence.jdbc;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A frozen replica holds more fence rows than a healthy replica's pool has connections. */
abstract class ManyBlockedClaimsContract {
  private static final int POOL = 5;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Scene> rows = new ArrayList<>();
  private final List<Connection> holders = new ArrayList<>();
  private final HikariDataSource pool = new HikariDataSource();
  private JdbcFence fence;

  abstract Database database();

  /** A user who can claim and end its own sessions, but not the administrator's. */
  abstract DataSource limitedUser() throws SQLException;

  @BeforeEach
  final void freezeHolders() throws Exception {
    for (int i = 0; i <= POOL; i++) {
      rows.add(Scene.claimed(database(), 5));
      holders.add(rows.get(i).openTransactionOfToken5());
    }
    pool.setMaximumPoolSize(POOL);
    fence = JdbcFence.of(pool, rows.getFirst().scope(), "ledger");
  }

  @AfterEach
  final void close() throws SQLException {
    for (Connection holder : holders) {
      holder.close();
    }
    threads.shutdownNow();
    pool.close();
  }

  @Test
  final void blockedClaimsLeaveConnectionsForQueriesAndOtherClaims() throws Exception {
    assertBlockedClaimsLeaveRoom(limitedUser());
  }

  /** {@code user} must be unable to end the frozen holders, but able to end a later session. */
  final void assertBlockedClaimsLeaveRoom(DataSource user) throws Exception {
    pool.setDataSource(user);
    List<Integer> sessions = new ArrayList<>();
    for (Connection holder : holders) {
      sessions.add(database().sessionId(holder));
    }
    List<Future<Boolean>> blocked = rows.stream().map(this::claim).toList();
    Await.until("a claim waits in the database", () -> isAnyWaitedFor(sessions));

    Scene free = Scene.claimed(database(), 5);
    claim(free).get(30, SECONDS);
    assertThat(free.fenceToken()).isEqualTo(6);
    Scene evictable = Scene.claimed(database(), 5);
    try (Connection stale = user.getConnection()) {
      stale.setAutoCommit(false);
      evictable.fence().check(stale, Scene.writer(5));
      claim(evictable).get(30, SECONDS);
      assertThatThrownBy(stale::commit).isInstanceOf(SQLException.class);
    }
    try (Connection query = pool.getConnection()) {
      assertThat(free.read(query)).isEmpty();
    }
    assertThat(blocked).noneMatch(Future::isDone);

    for (Connection holder : holders) {
      holder.rollback();
    }
    assertAllClaimed(blocked);
  }

  @Test
  final void claimsEndMoreHoldersThanThePoolHasConnections() throws Exception {
    assertClaimsAllThrough(database().dataSource());
  }

  final void assertClaimsAllThrough(DataSource source) throws Exception {
    pool.setDataSource(source);
    assertAllClaimed(rows.stream().map(this::claim).toList());
  }

  private boolean isAnyWaitedFor(List<Integer> sessions) throws SQLException {
    for (int session : sessions) {
      if (database().isAnybodyWaitingFor(session)) {
        return true;
      }
    }
    return false;
  }

  private Future<Boolean> claim(Scene row) {
    return threads.submit(() -> {
      fence.claimScope(row.scope(), Scene.claim(6));
      return true;
    });
  }

  private void assertAllClaimed(List<Future<Boolean>> claims) throws Exception {
    for (int i = 0; i < rows.size(); i++) {
      claims.get(i).get(45, SECONDS);
      assertThat(rows.get(i).fenceToken()).isEqualTo(6);
    }
  }
}

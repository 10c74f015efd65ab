package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a fenced transaction does, on every database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class TransactionContract {
  abstract Database database();

  final List<Integer> levels() {
    return database().isolationLevels();
  }

  @Test
  final void commitsWhatTheCurrentLeaderWrites() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    String result =
        scene
            .fence()
            .transaction(
                Scene.writer(5),
                connection -> {
                  scene.write(connection, "order 1", 5);
                  return "done";
                });
    assertThat(result).isEqualTo("done");
    assertThat(scene.ledger()).containsExactly("order 1");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 999_999})
  final void refusesALeaseOfLessThanAMillisecondBeforeItAsksForAConnection(long nanos)
      throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    try (OneConnectionPool pool = new OneConnectionPool(database().dataSource(), true);
        Connection taken = pool.getConnection()) {
      JdbcFence fence = JdbcFence.of(pool, scene.scope(), "ledger");
      assertThatThrownBy(
              () -> Writes.write(fence, scene, Writes.writer(() -> Duration.ofNanos(nanos))))
          .isInstanceOf(LeadershipLostException.class)
          .hasMessageContaining("less than 1 ms");
      assertThat(taken.isClosed()).isFalse();
    }
  }

  @Test
  final void rollsBackWhenTheLeaseEndsDuringTheWork() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    AtomicInteger readings = new AtomicInteger();
    Supplier<Duration> remaining =
        () -> readings.incrementAndGet() <= 2 ? Scene.PLENTY : Duration.ZERO;
    assertThatThrownBy(() -> Writes.write(scene.fence(), scene, Writes.writer(remaining)))
        .isInstanceOf(LeadershipLostException.class)
        .hasMessageContaining("rolled back");
    assertThat(scene.ledger()).isEmpty();
  }

  @Test
  final void rollsBackWhatThrows() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    IllegalStateException ours = new IllegalStateException("no");
    assertThatThrownBy(() ->
            scene
                .fence()
                .transaction(
                    Scene.writer(5),
                    connection -> {
                      scene.write(connection, "half done", 5);
                      throw ours;
                    }))
        .isSameAs(ours);
    assertThat(scene.ledger()).isEmpty();
  }

  @Test
  final void propagatesDatabaseErrors() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    Writes.write(scene.fence(), scene, 5);
    assertThatThrownBy(() -> Writes.write(scene.fence(), scene, 5))
        .isInstanceOfSatisfying(
            SQLException.class,
            e -> assertThat(e.getSQLState()).isEqualTo(database().duplicateKeyState()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "commit",
        "rollback",
        "close",
        "setAutoCommit",
        "setTransactionIsolation",
        "abort"
      })
  final void s3_refusesWhatWouldLetTheLockGo(String call) throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    assertThatThrownBy(() ->
            scene
                .fence()
                .transaction(
                    Scene.writer(5),
                    connection -> {
                      scene.write(connection, "half done", 5);
                      endEarly(connection, call);
                      return true;
                    }))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining(call);
    assertThat(scene.ledger()).isEmpty();
  }

  /** As a library does that has the statement only, or runs a script. */
  @ParameterizedTest
  @ValueSource(strings = {"", "COMMIT", "/* done */ -- ;\n end", "rollback work", "ABORT"})
  final void s3_refusesAStatementThatWouldLetTheLockGo(String command) throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    assertThatThrownBy(() ->
            scene
                .fence()
                .transaction(
                    Scene.writer(5),
                    connection -> {
                      scene.write(connection, "half done", 5);
                      try (Statement statement = connection.createStatement()) {
                        if (command.isEmpty()) {
                          statement.getConnection().commit();
                        }
                        return statement.execute(command);
                      }
                    }))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("return to commit");
    assertThat(scene.ledger()).isEmpty();
  }

  /** The driver's own connection knows no guard. */
  @Test
  final void s3_findsOutThatTheWorkCommitted() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    assertThatThrownBy(() ->
            scene
                .fence()
                .transaction(
                    Scene.writer(5),
                    connection -> {
                      scene.write(connection, "while it led", 5);
                      connection.unwrap(Connection.class).commit();
                      claim6(scene);
                      scene.write(connection, "too late", 5);
                      return true;
                    }))
        .isInstanceOf(OutcomeUnknownException.class)
        .hasMessageContaining("COMMIT");
    assertThat(scene.ledger()).containsExactly("while it led");
  }

  @Test
  final void refusesATransactionOfTheCallersAndLeavesItAlone() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    try (Connection callers = database().dataSource().getConnection()) {
      callers.setAutoCommit(false);
      scene.write(callers, "the caller's first", 5);
      JdbcFence fence =
          JdbcFence.of(new JoinedTransaction(database(), callers), scene.scope(), "ledger");
      assertThatThrownBy(() -> Writes.write(fence, scene, 5))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("check(connection, writer)");
      assertThatThrownBy(fence::findRecord).isInstanceOf(RejectedException.class);
      scene.write(callers, "the caller's second", 5);
      callers.commit();
      Writes.write(fence, scene, 5);
    }
    assertThat(scene.ledger())
        .containsExactly("order", "the caller's first", "the caller's second");
  }

  @Test
  final void letsTheWorkUseASavepoint() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    scene
        .fence()
        .transaction(
            Scene.writer(5),
            connection -> {
              scene.write(connection, "kept", 5);
              Savepoint savepoint = connection.setSavepoint();
              scene.write(connection, "dropped", 5);
              connection.rollback(savepoint);
              return true;
            });
    assertThat(scene.ledger()).containsExactly("kept");
  }

  @Test
  final void notifiesTheLeaderWhoseSessionAClaimTerminated() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    RecordingCounters counters = new RecordingCounters();
    assertThatThrownBy(() ->
            scene
                .fence(counters)
                .transaction(
                    Scene.writer(5),
                    connection -> {
                      claim6(scene);
                      scene.write(connection, "too late", 5);
                      return true;
                    }))
        .isInstanceOf(StaleTokenException.class)
        .hasMessageContaining("token 5 is stale")
        .hasMessageContaining("token 6")
        .hasCauseInstanceOf(SQLException.class);
    assertThat(scene.ledger()).isEmpty();
    assertThat(counters.of("writes.stale.refused")).isEqualTo(1);
  }

  @ParameterizedTest
  @MethodSource("levels")
  final void commitsAtEveryLevel(int level) throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    Writes.write(
        JdbcFence.of(new AtLevel(database().dataSource(), level), scene.scope(), "ledger"),
        scene,
        5);
    assertThat(scene.ledger()).hasSize(1);
  }

  @Test
  final void reportsAnUnknownOutcomeIfTheConnectionIsLostAtCommit() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    JdbcFence fence = JdbcFence.of(new LostAtCommit(database()), scene.scope(), "ledger");
    assertThatThrownBy(() -> Writes.write(fence, scene, 5))
        .isInstanceOf(OutcomeUnknownException.class)
        .hasCauseInstanceOf(SQLException.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  final void returnsTheConnectionInItsOriginalState(boolean autocommit) throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    try (OneConnectionPool pool = new OneConnectionPool(database().dataSource(), autocommit)) {
      JdbcFence fence = JdbcFence.of(pool, scene.scope(), "ledger");
      Writes.write(fence, scene, 5);
      assertThatThrownBy(() -> Writes.write(fence, scene, 4))
          .isInstanceOf(StaleTokenException.class);
      assertThatThrownBy(() -> Writes.write(fence, scene, 5)).isInstanceOf(SQLException.class);
      pool.assertClean();
    }
    assertThat(scene.ledger()).hasSize(1);
  }

  @Test
  final void runsUnderALeadershipUntilItsStopSignal() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    TestLeadership leadership = new TestLeadership(Scene.writer(5));
    scene
        .fence()
        .transaction(
            leadership,
            connection -> {
              scene.write(connection, "while it led", 5);
              return true;
            });
    leadership.stop();
    assertThatThrownBy(() -> scene.fence().transaction(leadership, _ -> true))
        .isInstanceOf(LeadershipLostException.class);
    assertThat(scene.ledger()).containsExactly("while it led");
  }

  /**
   * Ends the sessions of that many writes during their commits. Each can win or lose that race, so
   * an undisturbed write shows that the same fence acknowledges a commit at all.
   */
  final void assertAcknowledgesOnlyCommits(int writes) throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    List<String> acknowledged = new ArrayList<>();
    try (EndedAtCommit connections = new EndedAtCommit(database())) {
      JdbcFence fence = JdbcFence.of(connections, scene.scope(), "ledger");
      Writes.write(fence, scene, Scene.writer(5), "undisturbed");
      acknowledged.add("undisturbed");
      connections.startEnding();
      for (int i = 0; i < writes; i++) {
        try {
          Writes.write(fence, scene, Scene.writer(5), "order " + i);
          acknowledged.add("order " + i);
        } catch (OutcomeUnknownException | SQLException _) {
          // The write was not acknowledged, so it may or may not be in the ledger.
        }
      }
      assertThat(connections.races()).as("writes that reached their commit").isPositive();
    }
    assertThat(scene.ledger()).containsAll(acknowledged);
  }

  private static void claim6(Scene scene) {
    try {
      scene.fence().claim(Scene.claim(6));
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void endEarly(Connection connection, String call) throws SQLException {
    switch (call) {
      case "commit" -> connection.commit();
      case "rollback" -> connection.rollback();
      case "close" -> connection.close();
      case "setAutoCommit" -> connection.setAutoCommit(true);
      case "abort" -> connection.abort(Runnable::run);
      default -> connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
    }
  }
}

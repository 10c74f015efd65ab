package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** What is so on a database with a server, which runs several transactions and can end them. */
abstract class FencedSessionsContract extends FencedDataSourceContract {
  @Test
  final void s3_endsALeadershipWhoseSessionItsSuccessorTerminated() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    Consumer<Object> overtaken =
        _ -> {
          insert(scene, "half done", 5);
          scene.claim(6);
        };

    Duration left =
        scene.lead(
            5,
            () -> {
              assertThatThrownBy(() -> transactions(scene).executeWithoutResult(overtaken::accept))
                  .isInstanceOf(StaleTokenException.class);
              return CurrentLeadership.find().orElseThrow().remaining();
            });

    assertThat(left).isZero();
  }

  @Test
  final void s3_refusesTheCommitOfALeaderThatWasPausedInItsTransaction() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    AtomicReference<Duration> left = new AtomicReference<>(Scene.PLENTY);
    for (Duration later : new Duration[] {Scene.PLENTY, Duration.ZERO}) {
      long successor = scene.ledger().fenceTokenOf(scene.space().election().value()) + 1;
      left.set(Scene.PLENTY);
      assertThatThrownBy(() ->
              scene.lead(
                  successor - 1,
                  left::get,
                  () ->
                      transactions(scene)
                          .execute(_ -> {
                            insert(scene, "half done", successor - 1);
                            scene.claim(successor);
                            left.set(later);
                            return true;
                          })))
          .isInstanceOf(StaleTokenException.class)
          .hasMessageContaining("token " + successor);
    }
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  final void s3_refusesTheNextStatementOfALeaderThatWasPaused() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    assertThatThrownBy(() ->
            scene.lead(
                5,
                () ->
                    transactions(scene)
                        .execute(_ -> {
                          insert(scene, "half done", 5);
                          scene.claim(6);
                          return insert(scene, "too late", 5);
                        })))
        .isInstanceOf(StaleTokenException.class);
    assertThat(scene.entries()).isEmpty();
  }

  /** A claim may have ended several sessions of a pool, which gives out the next dead one then. */
  @Test
  final void s3_namesTheRefusalThoughThePoolsNextConnectionIsDeadToo() throws Exception {
    EndedBeforeUse pool = new EndedBeforeUse(database());
    FencedScene scene = FencedScene.created(database(), pool);
    scene.claim(5);
    assertThatThrownBy(() ->
            scene.lead(
                5,
                () ->
                    transactions(scene)
                        .execute(_ -> {
                          insert(scene, "half done", 5);
                          scene.claim(6);
                          pool.endNext();
                          return insert(scene, "too late", 5);
                        })))
        .isInstanceOf(StaleTokenException.class);
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  final void s3_holdsTheLockThroughANestedTransactionThatIsRolledBack() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    assertThat(writeAfterNested(scene, () -> {})).isTrue();
    assertThat(scene.entries()).containsExactly("kept");
    assertThatThrownBy(() -> writeAfterNested(scene, () -> scene.claim(6)))
        .isInstanceOf(StaleTokenException.class);
    assertThat(scene.entries()).containsExactly("kept");
  }

  @Test
  final void checksATransactionThatSuspendsAnother() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    TransactionTemplate suspending = transactions(scene);
    suspending.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
    scene.lead(
        5,
        () ->
            transactions(scene)
                .execute(status -> {
                  insert(scene, "dropped", 5);
                  suspending.execute(_ -> {
                    insert(scene, "second", 5);
                    return suspending.execute(_ -> insert(scene, "third", 5));
                  });
                  status.setRollbackOnly();
                  return true;
                }));
    assertThat(scene.entries()).containsExactly("second", "third");
    assertThatThrownBy(() ->
            scene.lead(
                5,
                () ->
                    transactions(scene)
                        .execute(_ -> {
                          insert(scene, "outer", 5);
                          scene.claim(6);
                          return suspending.execute(_ -> insert(scene, "too late", 5));
                        })))
        .isInstanceOf(StaleTokenException.class);
    assertThat(scene.entries()).containsExactly("second", "third");
  }

  @Test
  final void reportsAnUnknownOutcomeIfTheConnectionIsLostAtCommit() throws Exception {
    FencedScene scene = FencedScene.created(database(), new LostAtCommit(database()));
    scene.claim(5);
    assertThatThrownBy(() -> scene.lead(5, () -> inTransaction(scene, "perhaps", 5)))
        .isInstanceOf(OutcomeUnknownException.class);
  }

  /** A result that can be changed outlives its transaction, and writes in the next. */
  @Test
  final void s3_checksWhatIsWrittenThroughAnOlderResult() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    scene.lead(
        5,
        () -> {
          try (Connection connection = scene.dataSource().getConnection();
              Statement statement =
                  connection.createStatement(
                      ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.CONCUR_UPDATABLE)) {
            connection.setAutoCommit(false);
            ResultSet rows = statement.executeQuery("SELECT scope, entry, token FROM ledger");
            insertThrough(rows, scene, "while it led");
            connection.commit();
            insertThrough(rows, scene, "in the next transaction");
            connection.commit();
            scene.claim(6);
            assertThatThrownBy(
                    () -> {
                      insertThrough(rows, scene, "too late");
                      connection.commit();
                    })
                .isInstanceOf(StaleTokenException.class);
            connection.rollback();
            connection.setAutoCommit(true);
            assertThatThrownBy(() -> insertThrough(rows, scene, "by itself"))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("autocommit mode");
            return true;
          }
        });
    assertThat(scene.entries()).containsExactly("in the next transaction", "while it led");
  }

  private static void insertThrough(ResultSet rows, FencedScene scene, String entry)
      throws SQLException {
    rows.moveToInsertRow();
    rows.updateString(1, scene.ledger().scope());
    rows.updateString(2, entry);
    rows.updateLong(3, 5);
    rows.insertRow();
  }

  /** Spring says so to the database by a command, of which the driver does not know. */
  final void readWhereACommandHasForbiddenToWrite() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    JdbcTransactionManager manager = new JdbcTransactionManager(scene.dataSource());
    manager.setEnforceReadOnly(true);
    TransactionTemplate reading = new TransactionTemplate(manager);
    reading.setReadOnly(true);
    Boolean isEmpty = scene.lead(5, () -> reading.execute(_ -> count(scene) == 0));
    assertThat(isEmpty).isTrue();
    assertThatThrownBy(() -> scene.lead(5, () -> reading.execute(_ -> insert(scene, "x", 5))))
        .isInstanceOf(DataAccessException.class);
  }
}

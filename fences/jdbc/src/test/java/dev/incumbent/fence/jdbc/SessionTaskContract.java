package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.FencedDataSourceContract.insert;
import static dev.incumbent.fence.jdbc.FencedScene.inTask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Databases with a session for each connection, in which a claim can pass an open writer. */
abstract class SessionTaskContract extends TaskContract {
  @Test
  final void s3_rejectsATransactionThatWasOpenDuringTheClaim() throws Exception {
    try (Connection connection = scene.dataSource().getConnection()) {
      connection.setAutoCommit(false);
      inTask(work, () -> execute(connection, insertOf("stale")));
      scene.claim(6);

      assertThatThrownBy(connection::commit).isInstanceOf(StaleTokenException.class);
    }
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  final void commitsAnUnrelatedStreamWhoseSnapshotPredatesTheClaim() throws Exception {
    ForkJoinPool pool = new ForkJoinPool(4);
    CompletableFuture<Boolean> inStream = new CompletableFuture<>();
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    try (Connection connection = scene.dataSource().getConnection()) {
      connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      connection.setAutoCommit(false);
      execute(connection, "SELECT COUNT(*) FROM incumbent_fence", insertOf("of a request"));
      scene.claim(6);
      Callable<Boolean> wait = () -> inStream.complete(true) && end.join();
      var _ = pool.submit(() -> scene.lead(6, () -> inParallelStream(wait)));
      Await.answer(inStream);
      Callable<Boolean> commit =
          () -> {
            assertThat(Lineage.ofWrite().isEmpty()).isFalse();
            connection.commit();
            return true;
          };

      pool.submit(() -> inParallelStream(commit)).get();
    } finally {
      end.complete(true);
      pool.shutdown();
    }
    assertThat(scene.entries()).containsExactly("of a request");
  }

  private static boolean inParallelStream(Callable<Boolean> element) {
    return Stream.of(element).parallel().allMatch(it -> ForkJoinTask.adapt(it).invoke());
  }

  @Test
  final void s3_aClaimEndsATransactionThatHasPassedItsCheck() throws Exception {
    use(
        around(it ->
            ConnectionAround.beforeCommit(
                it,
                _ -> {
                  if (!Lineage.current().isEmpty()) {
                    CompletableFuture.runAsync(() -> scene.claim(6)).join();
                  }
                })));

    assertThatThrownBy(() -> inTask(work, () -> write(Way.COMMIT, "paused")))
        .isInstanceOf(SQLException.class);
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  final void aRunningStatementNeitherDelaysTheNextHolderNorIsLost() throws Exception {
    List<Boolean> wouldWait = new ArrayList<>();
    use(
        around(it ->
            ConnectionAround.beforePrepared(
                it,
                "INSERT INTO ledger",
                _ -> {
                  boolean _ = endLock();
                  wouldWait.add(isAwaited(work));
                })));
    inTask(work, () -> insert(scene, "receipt", 0));

    assertThat(wouldWait).containsExactly(false);
    assertThat(scene.entries()).containsExactly("receipt");
  }

  @Test
  final void s3_checksAnUpdatableResultSetInAutocommitMode() throws Exception {
    insert(scene, "row", 0);
    String query = "SELECT * FROM ledger WHERE scope = '" + scene.ledger().scope() + "'";
    try (Connection connection = scene.dataSource().getConnection();
        Statement statement =
            connection.createStatement(
                ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.CONCUR_UPDATABLE);
        ResultSet rows = inTask(work, () -> statement.executeQuery(query))) {
      assertThat(rows.next()).isTrue();
      inTask(work, () -> rename(rows, "in time"));
      scene.claim(6);

      assertThatThrownBy(() -> inTask(work, () -> rename(rows, "stale")))
          .isInstanceOf(StaleTokenException.class);
    }
    assertThat(scene.entries()).containsExactly("in time");
  }

  private static boolean rename(ResultSet rows, String entry) throws SQLException {
    rows.updateString("entry", entry);
    rows.updateRow();
    return true;
  }

  @Test
  final void s3_checksAStatementThatCommitsImplicitly() throws Exception {
    assumeTrue(database().dialect() != SqlDialect.POSTGRESQL, "It has none");
    try (Connection connection = scene.dataSource().getConnection()) {
      connection.setAutoCommit(false);
      inTask(work, () -> execute(connection, insertOf("stale")));
      scene.claim(6);

      assertThatThrownBy(() -> inTask(work, () -> execute(connection, "DROP TABLE IF EXISTS x")))
          .isInstanceOf(StaleTokenException.class);
    }
    assertThat(scene.entries()).isEmpty();
  }
}

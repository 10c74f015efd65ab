package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.FencedDataSourceContract.insert;
import static dev.incumbent.fence.jdbc.FencedScene.inTask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.internal.lineage.LeadershipScope;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The queries that a periodic task or a guess may still run after its work is lost (S-3). */
abstract class LostQueryContract {
  /** It has one connection, so that each test also shows what it leaves to the next borrower. */
  private HikariDataSource pool;

  FencedScene scene;
  TestLeadership work;
  private Lineage periodic;

  abstract Database database();

  /** Creates a function without parameters that runs the statement, and returns 1. */
  abstract String createFunction(String name, String statement);

  @BeforeEach
  final void schedule() throws Exception {
    pool = database().pool();
    pool.setMaximumPoolSize(1);
    scene = FencedScene.created(database(), pool);
    scene.claim(5);
    work = scene.leadership(5);
    insert(scene, "price", 0);
    periodic = CurrentLeadership.call(work, Lineage::capture).periodic(this);
  }

  @AfterEach
  final void theNextBorrowerCanWrite() throws Exception {
    try (var _ = pool) {
      insert(scene, "of a request", 0);
    }
    assertThat(scene.entries()).contains("of a request").doesNotContain("stale");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  final void aCacheStillRefreshesAfterAHandOver(boolean isAutocommit) throws Exception {
    assertThat(tick(() -> read(isAutocommit))).containsExactly("price");
    handOver();
    insert(scene, "new price", 0);

    assertThat(tick(() -> read(isAutocommit))).containsExactly("new price", "price");
    assertThat(tick(() -> read(isAutocommit))).hasSize(2);
  }

  @Test
  final void aQueryWithoutATableLeavesNothingReadOnly() throws Exception {
    handOver();
    assertThat(tick(() -> query(false, "SELECT 1"))).containsExactly("1");
    assertThat(tick(() -> query(true, "SELECT 1"))).containsExactly("1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  final void aFailedQueryKeepsItsErrorAndTheAllowance(boolean isAutocommit) throws Exception {
    handOver();
    assertThatThrownBy(() -> tick(() -> query(isAutocommit, "SELECT nothing FROM ledger")))
        .isInstanceOf(SQLException.class)
        .hasMessageContaining("nothing");
    assertThat(tick(() -> read(isAutocommit))).hasSize(1);
  }

  @Test
  final void s3_rejectsTheQueriesOfOtherTasks() throws Exception {
    tick(() -> insert(scene, "in time", 0));
    handOver();

    assertRejected(() -> tick(() -> read(true)));
    assertRejected(() -> inTask(work, () -> read(true)));
  }

  @Test
  final void s3_countsTheWritesOfWhatAnExecutionStarts() throws Exception {
    try (var _ = tick(Lineage::capture).enter()) {
      insert(scene, "in time", 0);
    }
    handOver();

    assertRejected(() -> tick(() -> read(true)));
  }

  @Test
  final void s3_countsTheWritesOfAnExecutorThatAnExecutionHasWrapped() throws Exception {
    Executor wrapped = tick(() -> CurrentLeadership.wrap((Executor) Runnable::run));
    FutureTask<?> write = new FutureTask<>(() -> insert(scene, "in time", 0));
    wrapped.execute(write);
    write.get();
    handOver();

    assertRejected(() -> tick(() -> read(true)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"executor", "wrap", "check", "transaction"})
  final void s3_passingALeadershipOnCountsAsAWrite(String way) throws Exception {
    Callable<?> write = () -> insert(scene, "in time", 0);
    tick(() ->
        switch (way) {
          case "executor" -> {
            FutureTask<?> task = new FutureTask<>(write);
            work.executor((Executor) Runnable::run).execute(task);
            yield task.get();
          }
          case "wrap" ->
              CurrentLeadership.call(work, () -> CurrentLeadership.wrapCallable(write)).call();
          case "check" -> {
            JdbcFence fence = Scene.claimed(database(), 1).fence();
            try (Connection raw = database().dataSource().getConnection()) {
              raw.setAutoCommit(false);
              fence.check(raw, Scene.writer(1));
              raw.commit();
            }
            yield true;
          }
          default -> Scene.claimed(database(), 1).fence().transaction(Scene.writer(1), _ -> true);
        });
    handOver();

    assertRejected(() -> tick(() -> read(true)));
  }

  @Test
  final void s3_aRejectedWriteEndsTheQueriesUntilAReelection() throws Exception {
    handOver();
    assertRejected(() -> tick(() -> insert(scene, "stale", 0)));
    assertRejected(() -> tick(() -> read(true)));

    scene.claim(7);
    TestLeadership again = scene.leadership(7);
    work.reelect(again);
    assertThat(tick(() -> read(true))).hasSize(1);
    again.giveUp("handed over");
    assertThat(tick(() -> read(true))).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  final void s3_rejectsAFunctionThatWrites(boolean isAutocommit) throws Exception {
    String call = writingFunction();
    handOver();

    assertRejected(() -> tick(() -> query(isAutocommit, call)));
    assertRejected(() -> tick(() -> read(true)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT 1; COMMIT; %s",
        "SELECT 1 /* /* */ ' */; COMMIT; SELECT 2 /* ' */",
        "SELECT entry FROM ledger FOR UPDATE",
        "WITH w AS (%s RETURNING 1) SELECT * FROM w",
        "SET TRANSACTION READ WRITE"
      })
  final void s3_rejectsAnythingButOneQuery(String sql) throws Exception {
    handOver();
    assertRejected(() -> tick(() -> query(false, sql.formatted(insertOfStale()))));
  }

  @Test
  final void s3_doesNotCommitWhatAFunctionWroteBeforeTheLoss() throws Exception {
    String call = writingFunction();
    try (Connection connection = scene.dataSource().getConnection()) {
      connection.setAutoCommit(false);
      tick(() -> UnnamedStatements.column(connection, call));
      handOver();

      assertRejected(() -> tick(() -> scene.ledger().read(connection)));
      assertThatThrownBy(connection::commit).isInstanceOf(LeadershipLostException.class);
    }
    assertThat(tick(() -> read(true))).hasSize(1);
  }

  @Test
  final void s3_makesEachTransactionOfAConnectionReadOnly() throws Exception {
    String call = writingFunction();
    handOver();
    try (Connection connection = scene.dataSource().getConnection()) {
      connection.setAutoCommit(false);
      tick(() -> scene.ledger().read(connection));
      connection.commit();

      assertRejected(() -> tick(() -> UnnamedStatements.column(connection, call)));
      assertThatThrownBy(connection::commit).isInstanceOf(LeadershipLostException.class);
    }
  }

  @Test
  final void anUnrelatedStreamReadsWhileLostWorkHangsInItsOwn() throws Exception {
    ForkJoinPool threads = new ForkJoinPool(4);
    CompletableFuture<Boolean> inStream = new CompletableFuture<>();
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    try {
      Callable<Boolean> hang = () -> inStream.complete(true) && end.join();
      var _ = threads.submit(() -> CurrentLeadership.call(work, () -> inParallelStream(hang)));
      Await.answer(inStream);
      handOver();
      Callable<Boolean> request =
          () -> {
            assertRejected(() -> insert(scene, "stale", 0));
            return read(true).size() == 1 && read(false).size() == 1;
          };

      assertThat(threads.submit(() -> inParallelStream(request)).get()).isTrue();
    } finally {
      end.complete(true);
      threads.shutdown();
    }
  }

  /** An idle poller has only ever run queries, and can find work after the hand-over. */
  @Test
  final void s3_aRejectedWriteStopsTheOtherElementsOfAReadersStream() throws Exception {
    handOver();
    try (ForkJoinPool threads = new ForkJoinPool(4)) {
      Callable<Boolean> write = () -> inParallelStream(() -> tryInsert("stale"));
      Callable<Boolean> request = () -> inParallelStream(() -> tryInsert("while it only reads"));
      Callable<Boolean> element =
          () -> {
            assertThat(onOtherThread(threads, request)).isTrue();
            return tryInsert("stale");
          };
      Callable<Boolean> poll = () -> inParallelStream(element) || onOtherThread(threads, write);

      assertThat(threads.submit(() -> tickMarked(poll)).get()).isFalse();
    }
  }

  private boolean tickMarked(Callable<Boolean> execution) throws Exception {
    return LeadershipScope.callTask(periodic.renewed().enter(), execution::call);
  }

  private boolean tryInsert(String entry) throws Exception {
    try {
      insert(scene, entry, 0);
      return true;
    } catch (LeadershipLostException _) {
      return false;
    }
  }

  /** Unlike a join, this wait never runs the task itself. */
  private static boolean onOtherThread(ForkJoinPool threads, Callable<Boolean> task)
      throws Exception {
    var result = threads.submit(task);
    Await.until(result::isDone);
    return result.get();
  }

  private static boolean inParallelStream(Callable<Boolean> element) {
    return Stream.of(element).parallel().allMatch(it -> ForkJoinTask.adapt(it).invoke());
  }

  final void handOver() {
    work.giveUp("handed over");
    scene.claim(6);
  }

  final <T> T tick(Callable<T> execution) throws Exception {
    try (var _ = periodic.renewed().enter()) {
      return execution.call();
    }
  }

  static void assertRejected(Callable<?> call) {
    assertThatThrownBy(call::call).isInstanceOf(LeadershipLostException.class);
  }

  /** Two queries, as a framework runs them. */
  private Set<String> read(boolean isAutocommit) throws SQLException {
    try (Connection connection = scene.dataSource().getConnection()) {
      connection.setAutoCommit(isAutocommit);
      var _ = scene.ledger().read(connection);
      Set<String> entries = scene.ledger().read(connection);
      if (!isAutocommit) {
        connection.commit();
        connection.setAutoCommit(true);
      }
      return entries;
    }
  }

  private List<String> query(boolean isAutocommit, String sql) throws SQLException {
    try (Connection connection = scene.dataSource().getConnection()) {
      connection.setAutoCommit(isAutocommit);
      List<String> values = UnnamedStatements.column(connection, sql);
      connection.setAutoCommit(true);
      return values;
    }
  }

  private String writingFunction() throws SQLException {
    String name = "f" + UUID.randomUUID().toString().replace("-", "");
    database().run(createFunction(name, insertOfStale()));
    return "SELECT " + name + "()";
  }

  private String insertOfStale() {
    return "INSERT INTO ledger VALUES ('" + scene.ledger().scope() + "', 'stale', 5)";
  }

  /** MySQL and MariaDB. */
  abstract static class OnMysql extends LostQueryContract {
    @Override
    final String createFunction(String name, String statement) {
      return "CREATE FUNCTION %s() RETURNS INT DETERMINISTIC BEGIN %s; RETURN 1; END"
          .formatted(name, statement);
    }

    @Test
    final void rejectsAQueryWhoseCommitWouldChainAReadOnlyTransaction() throws Exception {
      handOver();
      try (Connection connection = scene.dataSource().getConnection()) {
        UnnamedStatements.execute(connection, "SET completion_type = 1");
        assertRejected(() -> tick(() -> scene.ledger().read(connection)));
      }
    }
  }
}

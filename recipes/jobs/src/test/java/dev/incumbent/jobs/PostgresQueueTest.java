package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.internal.table.JobTable;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.sql.SQLException;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("postgresql")
@Tag("ci")
class PostgresQueueTest extends ConcurrentQueueContract {
  private static PostgresServer server;

  @BeforeAll
  static void startServer() throws Exception {
    server = PostgresServer.begin();
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.stop();
  }

  @Override
  String newDatabase() throws SQLException {
    String schema = "incumbent_test_" + UUID.randomUUID().toString().replace("-", "");
    url = server.url();
    execute("CREATE SCHEMA " + schema);
    return url + "&currentSchema=" + schema;
  }

  /** The statements are planned while the table is empty, and its statistics then stay so. */
  @Test
  void readsNoWaitingRowsWhateverTheStatisticsSay() throws Exception {
    HikariDataSource pool = pool(url);
    Jobs jobs = replica("a", FencedDataSource.of(pool), it -> it.clock(JobTable.clockOf(dialect)));
    jobs.handleTransactional(PAY, WRITE);
    execute(
        "ALTER TABLE incumbent_queue SET (autovacuum_enabled = false); ANALYZE incumbent_queue");
    runRows(jobs.queue());
    execute(
        "INSERT INTO incumbent_queue SELECT 'w' || n, 'pay', 0, n, '', 0, 0, 0, 'none', '', '', 0,"
            + " '-', 0, 0, 0, 9999999999999 FROM generate_series(1, 20000) n");

    runRows(jobs.queue());
    var _ = jobs.store().queue().list();
    jobs.close();
    pool.close();

    String table = " FROM pg_stat_user_tables WHERE relid = 'incumbent_queue'::regclass";
    Await.until(() -> column("SELECT n_tup_del" + table).equals(List.of("60")));
    assertThat(Long.parseLong(column("SELECT seq_tup_read + idx_tup_fetch" + table).getFirst()))
        .isLessThan(10_000);
  }

  private Jobs workerAt(String isolation) {
    HikariDataSource pool = pool(url);
    pool.setTransactionIsolation(isolation);
    pool.setAutoCommit(false);
    return replica("a", FencedDataSource.of(pool), it -> it.clock(JobTable.clockOf(dialect)));
  }

  @Test
  void completionsDoNotConflictUnderSerializable() throws Exception {
    Jobs jobs = workerAt("TRANSACTION_SERIALIZABLE");
    List<RunRecord> recorded = recorded(jobs);
    for (int i = 0; i < 40; i++) {
      jobs.queue().repeat("pay", "tenant " + i, "0 0 0 1 1 *", ZoneOffset.UTC);
      jobs.queue().enqueue("pay");
    }
    execute("UPDATE incumbent_queue SET due = 0, scheduled_for = 1 WHERE aside = 0");

    jobs.handleTransactional(
        PAY,
        (run, tx) -> {
          write(tx, run.key());
          jobs.queue().enqueue("mail");
        });

    Await.until(() -> recorded.size() >= 80);
    assertThat(recorded).extracting(RunRecord::detail).containsOnly("");
  }

  @Test
  void aCallDuringAnAttemptIsNoFailureUnderRepeatableRead() throws Exception {
    Jobs jobs = workerAt("TRANSACTION_REPEATABLE_READ");
    jobs.handleTransactional(PAY.maxAttempts(1), waitingIn("first"));
    jobs.queue().enqueueOrReplace("pay", "k", "first");
    Await.until(started);

    jobs.queue().enqueueOrReplace("pay", "k", "second");
    resumes.countDown();

    Await.until(() -> effects().contains("second"));
    assertThat(keys()).isEmpty();
  }

  /** As on a read-only database, where each poll succeeds. */
  @Test
  void l6_claimsThatKeepFailingStayReported() throws Exception {
    Incumbent incumbent = Incumbent.connect(coordinator.uri());
    Jobs jobs = replica("a", incumbent, database(), it -> it.clock(JobTable.clockOf(dialect)));
    jobs.queue().enqueue("pay", "late");
    execute(
        "CREATE SEQUENCE claims; CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS"
            + " $$ BEGIN PERFORM nextval('claims'), pg_sleep(0.2); RAISE 'refused'; END $$;"
            + " CREATE TRIGGER refuse BEFORE UPDATE ON incumbent_queue EXECUTE FUNCTION refuse()");
    jobs.handleTransactional(PAY, WRITE);
    Await.until(() -> incumbent.coordinator().problems().toString().contains("refused"));

    List<Boolean> reported = new ArrayList<>();
    Await.until(() -> {
      reported.add(incumbent.coordinator().problems().toString().contains("refused"));
      return !column("SELECT 1 FROM claims WHERE last_value > 4").isEmpty();
    });
    assertThat(reported).containsOnly(true);

    execute("DROP TRIGGER refuse ON incumbent_queue");
    awaitEmpty();
    Await.until(() -> incumbent.coordinator().problems().isEmpty());
  }

  private void runRows(JobQueue queue) throws SQLException {
    int before = effects().size();
    for (int i = 0; i < 30; i++) {
      queue.enqueueOrReplace("pay", "k" + i, "", LATER);
      queue.enqueueOrReplace("pay", "k" + i);
    }
    Await.until(() -> effects().size() == before + 30);
  }
}

package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.JdbcFence;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.MysqlServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs on MySQL and MariaDB. */
abstract class MysqlJobsContract extends JobControlContract {
  abstract MysqlServer server();

  @Override
  String newDatabase() throws SQLException {
    String name = "jobs_" + UUID.randomUUID().toString().replace("-", "");
    url = server().url();
    execute("CREATE DATABASE " + name);
    return url.replace("/elections?", "/" + name + "?");
  }

  private void createProcedure(String end) throws SQLException {
    execute("CREATE PROCEDURE settle() BEGIN INSERT INTO effect VALUES ('paid'); " + end + "; END");
  }

  private static boolean call(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return statement.execute(sql);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"transactional", "autocommit", "replaced error", "JdbcFence"})
  void j1_doesNotRetryAProcedureThatHasCommitted(String kind) throws Exception {
    createProcedure("COMMIT");
    FencedDataSource database = database();
    Jobs jobs = replica("a", database, it -> it);
    JobTask autocommit =
        _ -> {
          try (Connection connection = database.getConnection()) {
            call(connection, "CALL settle()");
          }
        };
    switch (kind) {
      case "transactional" ->
          jobs.scheduleTransactional(DAILY, (_, tx) -> call(tx, "CALL settle()"));
      case "autocommit" -> jobs.schedule(DAILY, autocommit);
      case "JdbcFence" ->
          jobs.schedule(
              DAILY,
              run -> ownFence().transaction(run.leadership(), it -> call(it, "CALL settle()")));
      default ->
          jobs.schedule(
              DAILY,
              run -> {
                assertThatThrownBy(() -> autocommit.run(run))
                    .isInstanceOf(OutcomeUnknownException.class);
                throw new IllegalStateException("without its cause");
              });
    }
    setClock(day(1));

    RunRecord run = awaitRun(jobs, "daily", day(1), RunState.FAILED);
    assertThat(run.attempts()).isOne();
    assertThat(run.detail()).contains("not repeated", "may have committed");
    assertThat(effects()).containsExactly("paid");
    setClock(day(2));
    awaitRun(jobs, "daily", day(2), RunState.FAILED);
    assertThat(effects()).hasSize(2);
  }

  private JdbcFence ownFence() {
    return JdbcFence.of(pool(url), "job/daily", "own");
  }

  /** The failed statement may have been a deadlock, which a retry resolves. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void retriesATransactionThatEndedEarlyAfterAFailedStatement(boolean usesJdbcFence)
      throws Exception {
    createProcedure("ROLLBACK");
    Jobs jobs = replica("a");
    TransactionalJobTask task =
        (run, tx) -> {
          write(tx, "attempt " + run.attempt());
          if (run.attempt() == 1) {
            assertThatThrownBy(() -> call(tx, "SELECT missing")).isInstanceOf(SQLException.class);
            call(tx, "CALL settle()");
          }
        };
    if (usesJdbcFence) {
      jobs.schedule(
          DAILY,
          run ->
              ownFence()
                  .transaction(
                      run.leadership(),
                      tx -> {
                        assertThatCode(() -> task.run(run, tx)).doesNotThrowAnyException();
                        return true;
                      }));
    } else {
      jobs.scheduleTransactional(DAILY, task);
    }
    setClock(day(1));

    awaitRun(jobs, "daily", day(1), RunState.SUCCEEDED);
    assertThat(effects()).containsExactly("attempt 2");
  }

  @Test
  void recordsTheSuccessOfAJobThatHandlesAnEarlyEnd() throws Exception {
    createProcedure("COMMIT");
    FencedDataSource database = database();
    Jobs jobs = replica("a", database, it -> it);
    jobs.schedule(
        DAILY,
        _ -> {
          try (Connection connection = database.getConnection()) {
            assertThatThrownBy(() -> call(connection, "CALL settle()"))
                .isInstanceOf(OutcomeUnknownException.class);
          }
        });
    setClock(day(1));

    assertThat(awaitRun(jobs, "daily", day(1), RunState.SUCCEEDED).attempts()).isOne();
  }

  @Test
  void runsPrunesAndRemovesJobsUnderSafeUpdates() throws Exception {
    HikariDataSource pool = pool(url);
    pool.setConnectionInitSql("SET sql_safe_updates = 1");
    Incumbent incumbent =
        Incumbent.connect(pool, ClientConfig.of("a").withTtl(Duration.ofSeconds(20)));
    Jobs jobs = replica("a", incumbent, FencedDataSource.of(pool), it -> it.historySize(2));
    jobs.scheduleTransactional(DAILY.catchUp(10), (run, tx) -> write(tx, run.scheduledFor()));
    setClock(day(4));
    awaitRun(jobs, "daily", day(4), RunState.SUCCEEDED);
    assertThat(jobs.pause("daily")).isTrue();
    jobs.close();

    jobs.store().remove("daily");

    assertThat(effects()).hasSize(4);
    assertThat(column("SELECT job FROM incumbent_job")).isEmpty();
  }
}

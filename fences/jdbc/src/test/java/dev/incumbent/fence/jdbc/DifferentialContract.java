package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.fence.jdbc.JdbcScript.Call;
import dev.incumbent.fence.jdbc.JdbcScript.Kind;
import dev.incumbent.fence.jdbc.internal.datasource.TransactionInvariants;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends seeded random sequences of JDBC calls to a fenced and to a plain connection. {@code
 * -Dfence.seeds=N} sets their number, and {@code -Dfence.seed=N} repeats one.
 *
 * <p>Rows, counts, keys, warnings, errors and what other sessions see must be equal, except for the
 * permitted differences, which {@link DocumentedFence} models. A task has none. In another run a
 * successor claims at a random call, and nothing may commit afterwards. The {@link
 * TransactionInvariants} must hold after every call.
 */
abstract class DifferentialContract {
  abstract Database database();

  @Test
  @ResourceLock(DeadlockRival.TABLE)
  final void givesACurrentLeaderThePlainResultsOrADocumentedRejection() throws Exception {
    for (JdbcScript script : scripts()) {
      compare(script, false);
    }
  }

  @Test
  @ResourceLock(DeadlockRival.TABLE)
  final void behavesLikeTheDriverWithoutALeadership() throws Exception {
    for (JdbcScript script : scripts()) {
      int never = script.calls().size();
      compare(
          new JdbcScript(script.seed(), script.isolation(), script.calls(), never, never), false);
    }
  }

  @Test
  @ResourceLock(DeadlockRival.TABLE)
  final void s3_givesTheTaskOfACurrentLeaderThePlainResults() throws Exception {
    // After these, SQLite's driver or its pool can have lost track of the transaction.
    Set<Kind> last =
        database().dialect() == SqlDialect.SQLITE
            ? Set.of(Kind.SQL_BOUNDARY, Kind.ADD_COMMIT, Kind.DEADLOCK, Kind.SAVEPOINT)
            : Set.of();
    for (JdbcScript script : scripts()) {
      List<Call> calls =
          script.calls().stream().takeWhile(it -> !last.contains(it.kind())).toList();
      compare(
          new JdbcScript(
              script.seed(), script.isolation(), calls, script.leadsFrom(), script.claimAt()),
          true);
    }
  }

  private void compare(JdbcScript script, boolean isTask) throws Exception {
    List<String> expected = new ArrayList<>();
    try (HikariDataSource pool = database().pool();
        ScriptSession plain = new ScriptSession(database(), source(script, pool), script)) {
      DocumentedFence model = new DocumentedFence(database().dialect(), plain);
      for (Call call : script.calls()) {
        boolean leads = !isTask && call.id() >= script.leadsFrom();
        expected.add(
            call
                + " "
                + (leads ? model.expect(call) : plain.run(call))
                + state(plain, call, isTask));
      }
    }
    String committed = committed();
    try (HikariDataSource pool = database().pool()) {
      FencedScene scene = scene(source(script, pool));
      try (ScriptSession fenced = new ScriptSession(database(), scene.dataSource(), script)) {
        for (Call call : script.calls()) {
          assertThat(run(scene, isTask, script, fenced, call) + state(fenced, call, isTask))
              .as("%s after %s", script, script.calls().subList(0, call.id()))
              .isEqualTo(expected.get(call.id()));
        }
      }
    }
    assertThat(committed()).as("%s", script).isEqualTo(committed);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @ResourceLock(DeadlockRival.TABLE)
  final void s3_commitsNothingOfTheOldLeaderAfterAClaim(boolean isTask) throws Exception {
    int claims = 0;
    for (JdbcScript script : scripts()) {
      List<String> trace = new ArrayList<>();
      String atClaim = null;
      try (HikariDataSource pool = database().pool()) {
        FencedScene scene = scene(source(script, pool));
        try (ScriptSession old = new ScriptSession(database(), scene.dataSource(), script)) {
          for (Call call : script.calls()) {
            if (atClaim == null
                && call.id() >= script.claimAt()
                && canClaim()
                && !(isTask && isTableLocked())) {
              scene.claim(2);
              atClaim = committed();
              trace.add("CLAIM");
            }
            trace.add(run(scene, isTask, script, old, call));
          }
        }
      }
      if (atClaim != null) {
        assertThat(committed()).as("%s: %s", script, trace).isEqualTo(atClaim);
        claims++;
      }
    }
    assertThat(claims).isGreaterThanOrEqualTo(scripts().size() / 2);
  }

  /** Once the fence has set the mode, HikariCP remembers it, and misses a change by SQL text. */
  private static String state(ScriptSession session, Call last, boolean isTask)
      throws SQLException {
    return isTask && session.hasRunBoundary() ? "" : session.state(last);
  }

  private DataSource source(JdbcScript script, DataSource pool) {
    return script.isPooled() ? pool : database().dataSource();
  }

  private static String run(
      FencedScene scene, boolean isTask, JdbcScript script, ScriptSession session, Call call)
      throws Exception {
    Callable<String> work = () -> session.run(call);
    String outcome =
        call.id() < script.leadsFrom()
            ? work.call()
            : isTask ? FencedScene.inTask(scene.leadership(1), work) : scene.lead(1, work);
    TransactionInvariants.check(
        scene.dataSource().state, session.connection(), call + " of " + script);
    return call + " " + outcome;
  }

  /** A claim does not end a task's open transaction, whose DDL would block the test's query. */
  private boolean isTableLocked() throws SQLException {
    try (Connection other = database().dataSource().getConnection()) {
      return database().dialect() == SqlDialect.POSTGRESQL
          && UnnamedStatements.isTrue(
              other,
              "SELECT count(*) > 0 FROM pg_locks WHERE relation = 'scripted'::regclass"
                  + " AND mode = 'AccessExclusiveLock'");
    }
  }

  /** A claim cannot terminate SQLite's writer, so it comes as soon as the file is free. */
  private boolean canClaim() throws SQLException {
    if (database().dialect() != SqlDialect.SQLITE) {
      return true;
    }
    try (Connection other = database().dataSource().getConnection()) {
      DeadlockRival.execute(other, "PRAGMA busy_timeout = 0");
      DeadlockRival.execute(other, "BEGIN IMMEDIATE");
      return true;
    } catch (SQLException e) {
      if (!SqlStates.isRetryable(e)) {
        throw e;
      }
      return false;
    }
  }

  private FencedScene scene(DataSource source) throws SQLException {
    FencedScene scene = FencedScene.created(database(), source);
    scene.claim(1);
    return scene;
  }

  /** Twelve seeds pair each ending of a script with each isolation level. */
  int seeds() {
    return 12;
  }

  private List<JdbcScript> scripts() throws SQLException {
    database().run("CREATE TABLE IF NOT EXISTS scripted (id INT PRIMARY KEY, n INT)");
    DeadlockRival.createTable(database());
    Long only = Long.getLong("fence.seed");
    LongStream seeds =
        only == null
            ? LongStream.range(0, Long.getLong("fence.seeds", seeds()))
            : LongStream.of(only);
    return seeds.mapToObj(seed -> JdbcScript.generate(seed, database())).toList();
  }

  private String committed() throws SQLException {
    try (Connection connection = database().dataSource().getConnection()) {
      return ScriptSession.rows(connection);
    }
  }
}

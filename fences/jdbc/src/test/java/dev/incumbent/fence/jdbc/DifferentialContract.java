package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.fence.jdbc.JdbcScript.Call;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Sends seeded random sequences of JDBC calls to a fenced and to a plain connection. {@code
 * -Dfence.seeds=N} sets their number, and {@code -Dfence.seed=N} repeats one.
 */
abstract class DifferentialContract {
  abstract Database database();

  @Test
  @ResourceLock(DeadlockRival.TABLE)
  final void givesACurrentLeaderThePlainResultsOrADocumentedRejection() throws Exception {
    FencedScene scene = scene();
    scene.claim(1);
    for (JdbcScript script : scripts()) {
      List<String> expected = new ArrayList<>();
      try (ScriptSession plain = new ScriptSession(database(), database().dataSource(), script)) {
        DocumentedFence model = new DocumentedFence(database().dialect(), plain);
        for (Call call : script.calls()) {
          boolean leads = call.id() >= script.leadsFrom();
          expected.add(call + " " + (leads ? model.expect(call) : plain.run(call)));
        }
      }
      expected.add("committed " + committed());
      List<String> actual = new ArrayList<>();
      try (ScriptSession fenced = new ScriptSession(database(), scene.dataSource(), script)) {
        for (Call call : script.calls()) {
          actual.add(run(scene, 1, script, fenced, call));
          assertThat(actual).as("%s", script).isEqualTo(expected.subList(0, actual.size()));
        }
      }
      actual.add("committed " + committed());
      assertThat(actual).as("%s", script).isEqualTo(expected);
    }
  }

  @Test
  @ResourceLock(DeadlockRival.TABLE)
  final void s3_commitsNothingOfTheOldLeaderAfterAClaim() throws Exception {
    FencedScene scene = scene();
    long token = 1;
    scene.claim(token);
    for (JdbcScript script : scripts()) {
      List<String> trace = new ArrayList<>();
      String atClaim = null;
      try (ScriptSession old = new ScriptSession(database(), scene.dataSource(), script)) {
        for (Call call : script.calls()) {
          if (atClaim == null && call.id() >= script.claimAt() && canClaim()) {
            scene.claim(token + 1);
            atClaim = committed();
            trace.add("CLAIM");
          }
          trace.add(run(scene, token, script, old, call));
        }
      }
      if (atClaim != null) {
        assertThat(committed()).as("%s: %s", script, trace).isEqualTo(atClaim);
        token++;
      }
    }
    assertThat(token).as("claims").isGreaterThan(scripts().size() / 2);
  }

  private static String run(
      FencedScene scene, long token, JdbcScript script, ScriptSession session, Call call)
      throws Exception {
    boolean leads = call.id() >= script.leadsFrom();
    return call + " " + (leads ? scene.lead(token, () -> session.run(call)) : session.run(call));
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

  private FencedScene scene() throws SQLException {
    FencedScene scene = FencedScene.created(database());
    database().run("CREATE TABLE IF NOT EXISTS scripted (id INT PRIMARY KEY, n INT)");
    DeadlockRival.createTable(database());
    return scene;
  }

  private List<JdbcScript> scripts() {
    Long only = Long.getLong("fence.seed");
    LongStream seeds =
        only == null ? LongStream.range(0, Long.getLong("fence.seeds", 60)) : LongStream.of(only);
    return seeds.mapToObj(seed -> JdbcScript.generate(seed, database())).toList();
  }

  private String committed() throws SQLException {
    try (Connection connection = database().dataSource().getConnection()) {
      return ScriptSession.rows(connection);
    }
  }
}

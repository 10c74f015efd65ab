package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.DeadlockRival.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The shortcuts of the check: MariaDB's compound statement, and no marker for a lone statement. */
abstract class MysqlRowLockContract {
  abstract MysqlDatabase database();

  /** The URL with which the driver reconnects by itself. */
  abstract String reconnecting(String url);

  private static String insert(FencedScene scene, String entry) {
    return "INSERT INTO ledger VALUES ('%s', '%s', 5)".formatted(scene.ledger().scope(), entry);
  }

  private static FencedScene claimed(Database database, DataSource source) throws SQLException {
    FencedScene scene = FencedScene.created(database, source);
    scene.claim(5);
    return scene;
  }

  @Test
  final void addsOnlyTheDocumentedStatements() throws Exception {
    Connection plain = database().dataSource().getConnection();
    try (plain) {
      FencedScene scene = claimed(database(), only(plain));
      try (Connection fenced = scene.lead(5, scene.dataSource()::getConnection)) {
        String update = "UPDATE ledger SET token = 5 WHERE scope = 'none'";
        long own = statements(plain, () -> execute(plain, update));
        assertThat(statements(plain, () -> execute(fenced, update))).isEqualTo(own + 4);
        int added = database().dialect() == SqlDialect.MARIADB ? 2 : 3;
        assertThat(statements(plain, () -> execute(fenced, "/**/ " + update)))
            .isEqualTo(own + 3 + added);
        fenced.setAutoCommit(false);
        Step transaction =
            () -> {
              execute(fenced, update);
              fenced.commit();
            };
        assertThat(statements(plain, transaction)).isEqualTo(own + 1 + added);
      }
    }
  }

  private DataSource only(Connection connection) {
    return new DataSourceAround(database().dataSource()) {
      @Override
      Connection changed(Connection unused) throws SQLException {
        unused.close();
        return ConnectionAround.replacing("close", connection, _ -> null);
      }
    };
  }

  /** As the server counts them. The least of several tries omits the query for its identity. */
  private static long statements(Connection session, Step step) throws Exception {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < 5; i++) {
      long before = questions(session);
      step.run();
      least = Math.min(least, questions(session) - before - 1);
    }
    return least;
  }

  private static long questions(Connection session) throws SQLException {
    try (Statement statement = session.createStatement();
        ResultSet row = statement.executeQuery("SHOW SESSION STATUS LIKE 'Questions'")) {
      row.next();
      return row.getLong(2);
    }
  }

  /** The stale transaction has only read, so on MariaDB only the check has given it a number. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "useServerPrepStmts=false",
        "useServerPrepStmts=true",
        "useCursorFetch=true&defaultFetchSize=1",
        "sessionVariables=sql_mode=ANSI"
      })
  final void s3_aClaimEndsAStaleTransactionWithAnyDriverSetting(String setting) throws Exception {
    assertThatAClaimEndsAStaleTransaction(database().with(setting));
  }

  static void assertThatAClaimEndsAStaleTransaction(Database database) throws Exception {
    FencedScene scene = claimed(database, database.dataSource());
    try (Connection stale = scene.lead(5, scene.dataSource()::getConnection)) {
      execute(stale, insert(scene, "in time"));
      stale.setAutoCommit(false);
      execute(stale, "SELECT 1");
      scene.claim(6);
      assertThatThrownBy(() -> execute(stale, insert(scene, "late")))
          .isInstanceOf(StaleTokenException.class);
    }
    assertThat(scene.entries()).containsExactly("in time");
  }

  @Test
  final void s3_aLoneStatementIsNotRepeatedInANewSessionAfterAClaim() throws Exception {
    Database.Address address = database().address();
    DataSource reconnecting =
        new Database.Address(reconnecting(address.url()), address.user(), address.password())
            .dataSource();
    FencedScene[] scene = new FencedScene[1];
    DataSource claimedInBetween =
        new DataSourceAround(reconnecting) {
          @Override
          Connection changed(Connection connection) {
            return scene[0] == null
                ? connection
                : ConnectionAround.beforeStatement(
                    connection, insert(scene[0], "late"), _ -> scene[0].claim(6));
          }
        };
    scene[0] = claimed(database(), claimedInBetween);
    try (Connection stale = scene[0].lead(5, scene[0].dataSource()::getConnection)) {
      assertThatThrownBy(() -> execute(stale, insert(scene[0], "late")))
          .isInstanceOf(StaleTokenException.class);
    }
    assertThat(scene[0].entries()).isEmpty();
  }

  /** If the handler caught it, the insert would run in a new transaction, without the lock. */
  @Test
  @ResourceLock(DeadlockRival.TABLE)
  final void s3_aFunctionCannotHideADeadlockFromALoneStatement() throws Exception {
    DeadlockRival.createTable(database());
    database()
        .run(
            "DROP FUNCTION IF EXISTS hiding",
            "CREATE FUNCTION hiding() RETURNS INT DETERMINISTIC BEGIN"
                + " DECLARE CONTINUE HANDLER FOR SQLEXCEPTION BEGIN END; "
                + DeadlockRival.CLOSING_UPDATE
                + "; RETURN 5; END");
    try (DeadlockRival rival = new DeadlockRival(database());
        Connection plain = database().dataSource().getConnection()) {
      FencedScene scene = claimed(database(), only(plain));
      String sql = insert(scene, "hidden").replace(", 5)", ", hiding())");
      Connection deadlocking = ConnectionAround.beforeStatement(plain, sql, rival::contend);
      FencedDataSource fenced =
          FencedDataSource.builder(only(deadlocking))
              .claimsThrough(database().dataSource())
              .build();
      try (Connection connection = scene.lead(5, fenced::getConnection)) {
        assertThatThrownBy(() -> execute(connection, sql))
            .isInstanceOfSatisfying(
                SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("40001"));
      }
      assertThat(scene.entries()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"CALL committing()", "SELECT 1; COMMIT", "/*! COMMIT */"})
  final void s3_otherLoneStatementsStillRevealAHiddenCommit(String sql) throws Exception {
    database().run("CREATE PROCEDURE IF NOT EXISTS committing() COMMIT");
    MysqlDatabase scripts = database().with("allowMultiQueries=true");
    FencedScene scene = claimed(scripts, scripts.dataSource());
    try (Connection connection = scene.lead(5, scene.dataSource()::getConnection)) {
      assertThatThrownBy(() -> execute(connection, sql))
          .isInstanceOf(OutcomeUnknownException.class);
    }
  }
}

package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.internal.SqlFence;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The modes that change MariaDB's syntax and its empty strings, with both drivers. */
@Tag("mariadb")
final class MariadbSqlModeTest {
  static Stream<MysqlDatabase> databases() {
    return Stream.of("ORACLE", "EMPTY_STRING_IS_NULL", "'ORACLE,EMPTY_STRING_IS_NULL'")
        .map(mode -> "sessionVariables=sql_mode=" + mode)
        .flatMap(it ->
            Stream.of(
                MysqlDatabase.mariadb().with(it + "&useServerPrepStmts=true"),
                MysqlDatabase.mysql().with(it)));
  }

  @ParameterizedTest
  @MethodSource("databases")
  void createsClaimsAndMovesARow(MysqlDatabase database) throws Exception {
    Scene scene = Scene.created(database);
    assertThat(scene.fence().findRecord().orElseThrow().grant()).isEmpty();
    scene.fence().rehearse();
    scene.fence().claim(Scene.claim(5));
    Writes.write(scene.fence(), scene, 5);
    try (Connection holder = scene.openTransactionOfToken5()) {
      scene.fence().move(Scene.SPACE, OptionalLong.of(9), Scene.PLENTY);
      assertThatThrownBy(holder::commit).isInstanceOf(SQLException.class);
    }
    assertThat(scene.fence().findRecord().orElseThrow().grant()).isEmpty();
    assertThatThrownBy(() -> Writes.write(scene.fence(), scene, 5))
        .isInstanceOf(StaleTokenException.class);
    assertThat(scene.fence().findEvictionProblem()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("databases")
  void a7_theAgentsCheckWorksAndKeepsTheSessionsMode(MysqlDatabase database) throws Exception {
    Scene scene = Scene.created(database);
    JdbcFence fence = scene.fence();
    fence.claim(Scene.claim(5));
    SqlFence.Check check =
        fence
            .findCheck(scene.scope(), new TestLeadership(Scene.writer(5)), Duration.ofMinutes(1))
            .orElseThrow();
    try (Connection connection = database.dataSource().getConnection()) {
      List<String> mode = UnnamedStatements.column(connection, "SELECT @@sql_mode");
      connection.setAutoCommit(false);
      run(connection, check.statements());
      scene.write(connection, "current", 5);
      connection.commit();
      fence.claim(Scene.claim(6));
      assertThatThrownBy(() -> run(connection, check.statements()))
          .hasMessageContaining("is stale");
      run(connection, check.abort());
      assertThatThrownBy(() -> scene.write(connection, "stale", 5))
          .isInstanceOf(SQLException.class);
      assertThat(UnnamedStatements.column(connection, "SELECT @@sql_mode")).isEqualTo(mode);
    }
    assertThat(scene.ledger()).containsExactly("current");
  }

  private static void run(Connection connection, List<String> statements) throws SQLException {
    for (String sql : statements) {
      UnnamedStatements.execute(connection, sql);
    }
  }
}

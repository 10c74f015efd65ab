package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("mariadb")
final class MariadbRowLockTest extends MysqlRowLockContract {
  @Override
  MysqlDatabase database() {
    return MysqlDatabase.mariadb();
  }

  @Override
  String reconnecting(String url) {
    return url.replaceFirst("//([^/]+)", "sequential://$1,$1");
  }

  @Test
  void s3_aClaimEndsAStaleTransactionInOracleMode() throws Exception {
    assertThatAClaimEndsAStaleTransaction(database().with("sessionVariables=sql_mode=ORACLE"));
  }

  @Test
  void s3_anErrorWithoutAStateIsNotHiddenByLockingAgain() throws Exception {
    ConnectionAround.Prelude fails =
        _ -> {
          throw new SQLException("no state");
        };
    DataSource failing =
        new DataSourceAround(database().dataSource()) {
          @Override
          Connection changed(Connection connection) {
            return ConnectionAround.beforePrepared(connection, "BEGIN NOT ATOMIC", fails);
          }
        };
    FencedScene scene = FencedScene.created(database(), failing);
    scene.claim(5);
    try (Connection connection = scene.lead(5, scene.dataSource()::getConnection)) {
      connection.setAutoCommit(false);
      assertThatThrownBy(() -> scene.ledger().write(connection, "entry", 5))
          .hasStackTraceContaining("no state");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"useServerPrepStmts=false", "useCursorFetch=true&defaultFetchSize=1"})
  void s3_aClaimEndsAStaleTransactionOfTheMysqlDriver(String setting) throws Exception {
    assertThatAClaimEndsAStaleTransaction(MysqlDatabase.mysql().with(setting));
  }
}

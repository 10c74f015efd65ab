package dev.incumbent.fence.jdbc;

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

  @ParameterizedTest
  @ValueSource(strings = {"useServerPrepStmts=false", "useCursorFetch=true&defaultFetchSize=1"})
  void s3_aClaimEndsAStaleTransactionOfTheMysqlDriver(String setting) throws Exception {
    assertThatAClaimEndsAStaleTransaction(MysqlDatabase.mysql().with(setting));
  }
}

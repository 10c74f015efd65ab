package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** On MySQL and MariaDB a schema is a database. */
abstract class MysqlConnectionUseContract extends ConnectionUseContract {
  @Override
  abstract MysqlDatabase database();

  @Override
  final void switchTo(Connection connection, String schema) throws SQLException {
    connection.setCatalog(schema);
  }

  @Test
  final void reportsEachPrivilegeThatAClaimLacks() throws Exception {
    Scene.bare(database());
    boolean isMariadb = database().dialect() == SqlDialect.MARIADB;
    DataSource claimer = database().user("surveyed");
    FencedDataSource own = FencedDataSource.of(claimer);
    FencedDataSource other =
        FencedDataSource.builder(database().user("surveyed_writer")).claimsThrough(claimer).build();
    assertThat(own.findEvictionProblem().orElseThrow())
        .contains("which session holds a lock", "GRANT");

    database()
        .run(
            "GRANT %s TO surveyed"
                .formatted(isMariadb ? "PROCESS ON *.*" : "SELECT ON performance_schema.*"));
    assertThat(own.findEvictionProblem()).isEmpty();
    assertThat(other.findEvictionProblem().orElseThrow()).contains("the user that writes");

    database().run("GRANT CONNECTION%sADMIN ON *.* TO surveyed".formatted(isMariadb ? " " : "_"));
    assertThat(other.findEvictionProblem()).isEmpty();
  }
}

package dev.incumbent.fence.jdbc;

import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlMigrationToolsTest extends MigrationToolsContract {
  @Override
  SqlDialect dialect() {
    return SqlDialect.MYSQL;
  }

  @Override
  DataSource createDatabase(String name) throws SQLException {
    return MysqlDatabase.realMysql().createDatabase(name);
  }

  @Override
  List<Integer> releasedFlywayChecksums() {
    return List.of(-1057643260, -1981456738);
  }

  @Override
  List<String> releasedLiquibaseChecksums() {
    return List.of("9:0a7f0efa5bde907794a6bb7606d72220", "9:00b26ddbf3ff9ea2fc8d281876503492");
  }
}

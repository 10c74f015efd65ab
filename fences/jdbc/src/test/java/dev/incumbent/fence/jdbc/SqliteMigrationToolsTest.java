package dev.incumbent.fence.jdbc;

import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;

@Tag("sqlite")
final class SqliteMigrationToolsTest extends MigrationToolsContract {
  @Override
  SqlDialect dialect() {
    return SqlDialect.SQLITE;
  }

  @Override
  DataSource createDatabase(String name) throws SQLException {
    return new Database.Address(
            "jdbc:sqlite:" + directory.resolve(name),
            "9:f513d17e4bc3935dbe169c284301be65",
            "9:2b59a08fe55e3f01b01492ddf3c10d6c")
        .dataSource();
  }

  @Override
  List<Integer> releasedFlywayChecksums() {
    return List.of(1120680970, 248634277);
  }

  @Override
  List<String> releasedLiquibaseChecksums() {
    return List.of("9:f513d17e4bc3935dbe169c284301be65", "9:2b59a08fe55e3f01b01492ddf3c10d6c");
  }
}

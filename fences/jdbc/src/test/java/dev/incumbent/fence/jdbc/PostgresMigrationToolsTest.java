package dev.incumbent.fence.jdbc;

import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;

@Tag("postgresql")
final class PostgresMigrationToolsTest extends MigrationToolsContract {
  @Override
  SqlDialect dialect() {
    return SqlDialect.POSTGRESQL;
  }

  @Override
  DataSource createDatabase(String name) throws SQLException {
    return PostgresDatabase.require().createDatabase(name);
  }

  @Override
  List<Integer> releasedFlywayChecksums() {
    return List.of(707263760, 248634277);
  }

  @Override
  List<String> releasedLiquibaseChecksums() {
    return List.of("9:f513d17e4bc3935dbe169c284301be65", "9:ecf7cf3f5586fa4d210d36a1d14e5713");
  }
}

package dev.incumbent.fence.jdbc;

import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;

@Tag("h2")
final class H2MigrationToolsTest extends MigrationToolsContract {
  @Override
  SqlDialect dialect() {
    return SqlDialect.H2;
  }

  @Override
  DataSource createDatabase(String name) throws SQLException {
    return new Database.Address("jdbc:h2:" + directory.resolve(name), "sa", "").dataSource();
  }

  @Override
  List<Integer> releasedFlywayChecksums() {
    return List.of(-176023273, 248634277);
  }

  @Override
  List<String> releasedLiquibaseChecksums() {
    return List.of("9:f513d17e4bc3935dbe169c284301be65", "9:022ce8b3385465a464cab03ed9f57062");
  }
}

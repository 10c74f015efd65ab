package dev.incumbent.fence.jdbc;

import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;

@Tag("ci")
@Tag("postgresql")
final class PostgresManyBlockedClaimsTest extends ManyBlockedClaimsContract {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }

  @Override
  DataSource limitedUser() throws SQLException {
    database()
        .run(
            "CREATE ROLE healthy LOGIN",
            "GRANT SELECT, UPDATE ON incumbent_fence, ledger TO healthy");
    return database().dataSource("healthy", "");
  }
}

package dev.incumbent.fence.jdbc;

import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;

@Tag("ci")
@Tag("mariadb")
final class MariadbManyBlockedClaimsTest extends ManyBlockedClaimsContract {
  @Override
  MysqlDatabase database() {
    return MysqlDatabase.mariadb();
  }

  @Override
  DataSource limitedUser() throws SQLException {
    DataSource user = database().user("healthy");
    database().run("GRANT PROCESS ON *.* TO healthy");
    return user;
  }
}

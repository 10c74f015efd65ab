package dev.incumbent.fence.jdbc;

import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlManyBlockedClaimsTest extends ManyBlockedClaimsContract {
  @Override
  MysqlDatabase database() {
    return MysqlDatabase.realMysql();
  }

  @Override
  DataSource limitedUser() throws SQLException {
    DataSource user = database().user("healthy");
    database().run("GRANT SELECT ON performance_schema.* TO healthy");
    return user;
  }
}

package dev.incumbent.fence.jdbc;

import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.MysqlServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MariadbDemotedPrimaryTest extends DemotedPrimaryContract {
  @Override
  StoreServer startServer() throws Exception {
    return MysqlServer.mariadb();
  }

  @Override
  void setReadOnly(Connection admin, boolean value) throws SQLException {
    UnnamedStatements.execute(admin, "SET GLOBAL read_only = " + value);
  }

  /** An administrator could write on a read-only server. */
  @Override
  String applicationUrl(StoreServer server, int port) throws SQLException {
    try (Connection admin = DriverManager.getConnection(server.url())) {
      UnnamedStatements.execute(admin, "GRANT ALL ON elections.* TO shop IDENTIFIED BY 'shop'");
    }
    return ((MysqlServer) server).url(port, "elections") + "&user=shop&password=shop";
  }
}

package dev.incumbent.coordinators.jdbc;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.MysqlServer;
import org.junit.jupiter.api.Tag;

/** Shared renewals on MySQL, which has no notifications. */
@Tag("mysql")
final class RealMysqlSharedRenewalsTest extends SqlSharedRenewalsContract {
  @Override
  protected StoreServer begin() throws Exception {
    return MysqlServer.realMysql();
  }

  @Override
  String url(int port, String user) {
    return server().url(port).replace("user=" + MysqlServer.USER, "user=" + user);
  }

  @Override
  String userStatement(String user) {
    return "CREATE USER " + user + " IDENTIFIED BY '" + MysqlServer.PASSWORD + "'";
  }

  @Override
  protected boolean hasSubscription() {
    return false;
  }
}

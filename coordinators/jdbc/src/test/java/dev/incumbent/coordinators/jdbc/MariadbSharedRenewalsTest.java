package dev.incumbent.coordinators.jdbc;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.MysqlServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shared renewals on MariaDB, which has no notifications. */
@Tag("mariadb")
final class MariadbSharedRenewalsTest extends SqlSharedRenewalsContract {
  private MysqlServer server;

  @Override
  protected StoreServer begin() throws Exception {
    server = MysqlServer.mariadb();
    return server;
  }

  @Test
  void s2_holderNoticesThatItsQuiescentRowIsDeleted() throws Exception {
    assertNoticesADeletedRow(
        Leading.within(Leading.lead(connect(server.port(), true), "holder")), server.url());
  }
}

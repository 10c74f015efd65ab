package dev.incumbent.coordinators.etcd;

import dev.incumbent.election.ElectionName;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.EtcdServer;
import dev.incumbent.testing.SharedRenewalsContract;
import org.junit.jupiter.api.Tag;

@Tag("etcd")
final class EtcdSharedRenewalsTest extends SharedRenewalsContract {
  private EtcdServer etcd;

  @Override
  protected StoreServer begin() throws Exception {
    etcd = EtcdServer.begin();
    return etcd;
  }

  @Override
  protected void delete(ElectionName election) throws Exception {
    etcd.ctl("del", "/elections/election:" + election);
  }

  @Override
  protected int defaultThreshold() {
    return 1;
  }
}

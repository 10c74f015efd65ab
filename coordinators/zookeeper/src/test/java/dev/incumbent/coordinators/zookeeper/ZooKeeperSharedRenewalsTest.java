package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.election.ElectionName;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.SharedRenewalsContract;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("zookeeper")
final class ZooKeeperSharedRenewalsTest extends SharedRenewalsContract {
  private ZooKeeperServer zooKeeper;
  private boolean deletesOnlyTheRecord;

  @Override
  protected StoreServer begin() throws Exception {
    zooKeeper = ZooKeeperServer.begin();
    return zooKeeper;
  }

  @Override
  protected void delete(ElectionName election) throws Exception {
    String path = "/incumbent/" + ElectionNodes.encode(election);
    try (Nodes nodes = new Nodes(zooKeeper.port())) {
      nodes.delete(deletesOnlyTheRecord ? path + "/" + nodes.children(path).getFirst() : path);
    }
  }

  @Override
  protected int defaultThreshold() {
    return 8;
  }

  /** Each write starts with such a deletion, and the election's own node stays. */
  @Test
  void s2_holderNoticesThatOnlyTheNodeOfItsRecordIsDeleted() throws Exception {
    deletesOnlyTheRecord = true;

    assertNoticesADeletion(Leading.within(Leading.lead(connect(zooKeeper.port(), true), "holder")));
  }
}

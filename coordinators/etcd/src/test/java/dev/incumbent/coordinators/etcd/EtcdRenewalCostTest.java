package dev.incumbent.coordinators.etcd;

import dev.incumbent.testing.AgedElections;
import dev.incumbent.testing.EtcdServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prints what a renewal adds to the data of an etcd that does not compact. */
@Tag("bench")
final class EtcdRenewalCostTest {
  @Test
  void measuresNewAndAgedRecords() throws Exception {
    EtcdServer server = EtcdServer.begin();
    try {
      AgedElections.printGrowth("etcd", server.url(), () -> AgedElections.etcdBytes(server.port()));
    } finally {
      server.stop();
    }
  }
}

package dev.incumbent.coordinators.kubernetes;

import dev.incumbent.testing.AgedElections;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prints what a renewal adds to the API server's etcd, before its first compaction. */
@Tag("bench")
final class KubernetesRenewalCostTest {
  @Test
  void measuresNewAndAgedRecords() throws Exception {
    ApiServer server = ApiServer.another();
    try {
      AgedElections.printGrowth(
          "Kubernetes", server.url(), () -> AgedElections.etcdBytes(server.etcdPort()));
    } finally {
      server.stop();
    }
  }
}

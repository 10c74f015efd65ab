package dev.incumbent.coordinators.consul;

import dev.incumbent.testing.AgedElections;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prints what a renewal adds to Consul's Raft log, before it is truncated. */
@Tag("bench")
final class ConsulRenewalCostTest {
  @Test
  void measuresNewAndAgedRecords() throws Exception {
    ConsulServer server = ConsulServer.begin();
    try {
      AgedElections.printGrowth(
          "Consul",
          server.url(),
          () -> AgedElections.usedBytes(server.data(), "raft\\.db|.*\\.wal"));
    } finally {
      server.stop();
    }
  }
}

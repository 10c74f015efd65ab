package dev.incumbent.coordinators.s3;

import dev.incumbent.testing.AgedElections;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prints the size of a record, of which a bucket with versioning keeps one per renewal. */
@Tag("bench")
final class S3RenewalCostTest {
  @Test
  void measuresNewAndAgedRecords() throws Exception {
    SeaweedServer server = SeaweedServer.shared();
    String prefix = UUID.randomUUID().toString();
    AgedElections.printSize(
        "S3",
        SeaweedServer.url("candidate", server.port(), prefix),
        () ->
            server.keys(prefix + "/elections/").stream()
                .mapToLong(key -> server.get(key).length)
                .sum());
  }
}

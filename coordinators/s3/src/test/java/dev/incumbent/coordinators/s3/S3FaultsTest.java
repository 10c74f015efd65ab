package dev.incumbent.coordinators.s3;

import dev.incumbent.kit.coordinator.SideBySide;
import dev.incumbent.kit.store.StoreFaultsKit;
import dev.incumbent.kit.store.StoreUnderFaults;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;

/** Elections in SeaweedFS under faults. Isolated, because the kit restarts the shared server. */
@Tag("s3")
@Tag("long")
@SideBySide
@Isolated
final class S3FaultsTest extends StoreFaultsKit {
  @Override
  protected StoreUnderFaults store() throws Exception {
    SeaweedServer server = SeaweedServer.shared();
    return StoreUnderFaults.of(server, Duration.ofSeconds(6))
        .deletedBy(election -> server.delete(S3Stores.key("incumbent", election)))
        .restoredBy(election -> {
          String key = S3Stores.key("incumbent", election);
          byte[] backup = server.get(key);
          return () -> server.put(key, backup);
        })
        .patience(Duration.ofMinutes(2));
  }
}

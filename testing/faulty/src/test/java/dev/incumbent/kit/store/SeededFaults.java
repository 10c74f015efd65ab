package dev.incumbent.kit.store;

import dev.incumbent.kit.KitRun;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.extension.ExtendWith;

/** The faults kit on clients with a defect. Only {@link StoreFaultsKitTest} runs it. */
@ExtendWith(KitRun.DefectResolver.class)
class SeededFaults extends StoreFaultsKit {
  private final StoreDefect defect;

  SeededFaults(StoreDefect defect) {
    this.defect = defect;
  }

  @Override
  protected StoreUnderFaults store() throws IOException {
    RecordServer server = new RecordServer(defect);
    return StoreUnderFaults.of(server, Duration.ofSeconds(1))
        .failingOverBy(server::failOver)
        .deletedBy(server::delete)
        .restoredBy(server::backup)
        .patience(Duration.ofSeconds(defect == StoreDefect.NONE ? 60 : 12))
        .closedBy(server::stop);
  }
}

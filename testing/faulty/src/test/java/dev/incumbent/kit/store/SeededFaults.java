package dev.incumbent.kit.store;

import dev.incumbent.kit.KitRun;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.extension.ExtendWith;

/** Faults between a server and clients with a lie to tell: run by the test, never by itself. */
@ExtendWith(KitRun.GivesTheLie.class)
class SeededFaults extends StoreFaultsKit {
  private final StoreLie lie;

  SeededFaults(StoreLie lie) {
    this.lie = lie;
  }

  @Override
  protected StoreUnderFaults store() throws IOException {
    RecordServer server = new RecordServer(lie);
    return StoreUnderFaults.of(server, Duration.ofSeconds(1))
        .failingOverBy(server::failOver)
        .deletedBy(server::delete)
        .restoredBy(server::backup)
        .patience(Duration.ofSeconds(lie == StoreLie.NONE ? 60 : 12))
        .closedBy(server::stop);
  }
}

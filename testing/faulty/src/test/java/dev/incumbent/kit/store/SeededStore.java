package dev.incumbent.kit.store;

import dev.incumbent.kit.KitRun;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.extension.ExtendWith;

/** The store kit on a client with a defect. Only {@link LeaseStoreKitTest} runs it. */
@ExtendWith(KitRun.DefectResolver.class)
class SeededStore extends LeaseStoreKit {
  private final StoreDefect defect;

  SeededStore(StoreDefect defect) {
    this.defect = defect;
  }

  @Override
  protected StoreUnderTest store() throws IOException {
    RecordServer server = new RecordServer(defect);
    return StoreUnderTest.at(server.port(), (port, time) -> new WatchingClient(port, time, defect))
        .deletedBy(server::delete)
        .damagedBy(server::damage)
        .rotatedBy(
            server::rotate,
            file ->
                (port, time) ->
                    new RecordClient(port, time, defect, Map.of("PASSWORD_FILE", file.toString())))
        .patience(Duration.ofSeconds(defect == StoreDefect.NONE ? 60 : 8));
  }
}

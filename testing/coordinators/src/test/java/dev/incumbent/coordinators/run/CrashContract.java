package dev.incumbent.coordinators.run;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.PostgresServer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Adds {@code detectCrashesIn}, for a store that has no liveness locks. */
public abstract class CrashContract extends RunContract {
  @Test
  @Tag("long")
  public void l1_aDatabaseDetectsAKilledLeader() throws Exception {
    StoreServer server = begin();
    PostgresServer database = PostgresServer.begin();
    try {
      for (boolean survives : List.of(false, true)) {
        new CrashProcess.Group(folder, server.url(), database.url(), "crash-" + survives, survives)
            .assertKillIsDetected();
      }
    } finally {
      server.stop();
      database.destroy();
    }
  }
}

package dev.incumbent.coordinators.s3;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.HealthyLeaderContract;
import dev.incumbent.testing.ServerProgram;
import org.junit.jupiter.api.Tag;

@Tag("s3")
final class S3HealthyLeaderTest extends HealthyLeaderContract {
  @Override
  protected StoreServer begin() throws Exception {
    return SeaweedServer.begin(ServerProgram.WEED);
  }
}

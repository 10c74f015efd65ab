package dev.incumbent.coordinators.mongodb;

import dev.incumbent.coordinators.run.CrashContract;
import dev.incumbent.kit.store.StoreServer;
import org.junit.jupiter.api.Tag;

@Tag("mongodb")
final class MongoRunTest extends CrashContract {
  @Override
  protected StoreServer begin() throws Exception {
    return MongoServer.begin();
  }
}

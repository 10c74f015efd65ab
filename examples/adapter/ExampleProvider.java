package example;

import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.Coordinator;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.CoordinatorProvider;
import dev.incumbent.store.LeaseStore;
import java.net.URI;

/** Connects to {@code example:NAME}. */
public final class ExampleProvider implements CoordinatorProvider {
  @Override
  public String scheme() {
    return "example";
  }

  @Override
  public Coordinator connect(URI uri, ClientConfig config) {
    String name = uri.getSchemeSpecificPart();
    if (name.startsWith("/")) {
      throw new IllegalArgumentException("The coordinator URI is invalid. Use example:NAME.");
    }
    LeaseStore store = new ExampleStore(name, StoreCoordinators.callTimeout(config));
    try {
      return StoreCoordinators.connect(store, config, "example:" + name);
    } catch (IllegalArgumentException e) {
      store.close();
      throw e;
    }
  }
}

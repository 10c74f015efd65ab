package dev.incumbent.kit.store;

import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.Coordinator;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.CoordinatorProvider;
import java.net.URI;

/** Connects to a {@link RecordServer}, with the defect that the URI's path names. */
public final class RecordProvider implements CoordinatorProvider {
  @Override
  public String scheme() {
    return "records";
  }

  @Override
  public Coordinator connect(URI uri, ClientConfig config) {
    StoreDefect defect = StoreDefect.valueOf(uri.getPath().substring(1));
    RecordClient client =
        new RecordClient(uri.getPort(), StoreCoordinators.callTimeout(config), defect);
    return StoreCoordinators.connect(client, config, "records at " + uri.getPort());
  }
}

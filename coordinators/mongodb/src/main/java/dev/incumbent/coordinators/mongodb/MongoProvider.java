package dev.incumbent.coordinators.mongodb;

import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.Coordinator;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.CoordinatorProvider;
import dev.incumbent.spi.CoordinatorUri;
import java.net.URI;
import org.jetbrains.annotations.ApiStatus;

/**
 * Provides elections in a MongoDB replica set, for the URI {@code
 * mongodb://[USER@]HOST[:PORT],…[/DATABASE][?OPTIONS]}. Thread-safe.
 *
 * <p>Whatever the options say, elections use journaled majority writes, linearizable reads, and a
 * timeout set by the TTL.
 */
@ApiStatus.Internal
public final class MongoProvider implements CoordinatorProvider {
  @Override
  public String scheme() {
    return "mongodb";
  }

  @Override
  public Coordinator connect(URI uri, ClientConfig config) {
    MongoConnection connection =
        MongoConnection.of(
            CoordinatorUri.of(uri.toString()),
            System.getenv(),
            StoreCoordinators.callTimeout(config).multipliedBy(9).dividedBy(10));
    return StoreCoordinators.connect(new MongoLeaseStore(connection), config, connection.label());
  }
}

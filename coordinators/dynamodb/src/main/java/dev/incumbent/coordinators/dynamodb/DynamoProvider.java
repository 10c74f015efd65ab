package dev.incumbent.coordinators.dynamodb;

import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.Coordinator;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.CoordinatorProvider;
import java.net.URI;
import java.time.Duration;
import org.jetbrains.annotations.ApiStatus;

/**
 * Provides elections in a DynamoDB table, for the URI {@code
 * dynamodb://TABLE[/PREFIX][?region=REGION][&endpoint=URL]}. Thread-safe.
 */
@ApiStatus.Internal
public final class DynamoProvider implements CoordinatorProvider {
  private static final Duration DEFAULT_TTL = Duration.ofSeconds(30);
  private static final int POLLS_PER_TTL = 10;

  @Override
  public String scheme() {
    return "dynamodb";
  }

  /** Longer than elsewhere, because every renewal and every poll is billed. */
  @Override
  public Duration defaultTtl() {
    return DEFAULT_TTL;
  }

  @Override
  public Coordinator connect(URI uri, ClientConfig config) {
    DynamoAddress address = DynamoAddress.of(uri, System.getenv());
    DynamoLeaseStore store =
        new DynamoLeaseStore(
            address,
            StoreCoordinators.callTimeout(config),
            config.timings().ttl().dividedBy(POLLS_PER_TTL),
            config.timings().ttl());
    return StoreCoordinators.connect(store, config, address.label());
  }
}

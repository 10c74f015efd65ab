package dev.incumbent.coordinators.s3;

import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.Coordinator;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.CoordinatorProvider;
import dev.incumbent.spi.CoordinatorUri;
import java.net.URI;
import java.time.Duration;
import org.jetbrains.annotations.ApiStatus;

/**
 * Provides elections in an S3 bucket, for the URI {@code
 * s3://BUCKET[/PREFIX][?region=REGION][&endpoint=URL][&sse=ALGORITHM][&kms-key=KEY]}.
 *
 * <p>Every request is billed, so the default TTL is 30 s, and clients poll in proportion to it.
 *
 * <p>Thread-safe.
 */
@ApiStatus.Internal
public final class S3Provider implements CoordinatorProvider {
  private static final Duration DEFAULT_TTL = Duration.ofSeconds(30);
  private static final int POLLS_PER_TTL = 10;

  @Override
  public String scheme() {
    return "s3";
  }

  @Override
  public Duration defaultTtl() {
    return DEFAULT_TTL;
  }

  @Override
  public Coordinator connect(URI uri, ClientConfig config) {
    S3Address address = S3Address.of(CoordinatorUri.of(uri.toString()), System.getenv());
    Duration pollEvery = config.timings().ttl().dividedBy(POLLS_PER_TTL);
    S3LeaseStore store =
        new S3LeaseStore(address, StoreCoordinators.callTimeout(config), pollEvery);
    try {
      return StoreCoordinators.connect(store, config, address.toString());
    } catch (IllegalArgumentException e) {
      store.close();
      throw e;
    }
  }
}

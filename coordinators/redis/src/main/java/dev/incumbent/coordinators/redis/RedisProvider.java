package dev.incumbent.coordinators.redis;

import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.Coordinator;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.CoordinatorProvider;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.store.LeaseStore;
import java.net.URI;
import org.jetbrains.annotations.ApiStatus;

/**
 * Holds elections in Redis or Valkey, at {@code
 * redis://[[USER]:PASSWORD@]HOST[:PORT][/DATABASE][/PREFIX]}. With {@code ?sentinel=PRIMARY}, the
 * hosts are Sentinels. The password can also be in {@code INCUMBENT_REDIS_PASSWORD}.
 *
 * <p>Not guaranteed: S-1 for a process that starts after the server has lost writes, and S-2 unless
 * a restart lost them. Neither holds while two primaries accept writes. Only a fence protects
 * against that.
 *
 * <p>Thread-safe.
 */
@ApiStatus.Internal
public sealed class RedisProvider implements CoordinatorProvider {
  /** The provider for {@code rediss:}, which is Redis over TLS. */
  public static final class RedissProvider extends RedisProvider {
    @Override
    public String scheme() {
      return "rediss";
    }
  }

  @Override
  public String scheme() {
    return "redis";
  }

  @Override
  public Coordinator connect(URI uri, ClientConfig config) {
    RedisAddress address =
        RedisAddress.of("coordinator", CoordinatorUri.of(uri.toString()), System.getenv());
    LeaseStore store = new RedisLeaseStore(address, StoreCoordinators.callTimeout(config));
    try {
      return StoreCoordinators.connect(store, config, address.toString());
    } catch (IllegalArgumentException e) {
      store.close();
      throw e;
    }
  }
}

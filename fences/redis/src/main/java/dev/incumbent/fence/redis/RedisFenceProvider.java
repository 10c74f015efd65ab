package dev.incumbent.fence.redis;

import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.FenceProvider;
import dev.incumbent.spi.FenceSettings;
import java.util.Set;
import org.jetbrains.annotations.ApiStatus;

/** Opens a {@link RedisFence} by a URI of the form {@code redis[s]://HOST[:PORT]/SCOPE}. */
@ApiStatus.Internal
public final class RedisFenceProvider implements FenceProvider {
  @Override
  public Set<String> schemes() {
    return Set.of("redis", "rediss");
  }

  @Override
  public Set<String> options() {
    return Set.of(FenceSettings.SCOPE);
  }

  @Override
  public ManagedFence open(CoordinatorUri uri, FenceSettings settings) {
    return RedisFence.of(uri.text(), settings);
  }
}

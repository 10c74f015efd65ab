package dev.incumbent.fence.s3;

import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.FenceProvider;
import dev.incumbent.spi.FenceSettings;
import java.util.Set;
import org.jetbrains.annotations.ApiStatus;

/** Opens an {@link S3Fence} by {@linkplain S3Fence#of(java.net.URI) its URI}. */
@ApiStatus.Internal
public final class S3FenceProvider implements FenceProvider {
  @Override
  public Set<String> schemes() {
    return Set.of("s3");
  }

  @Override
  public ManagedFence open(CoordinatorUri uri, FenceSettings settings) {
    return S3Fence.of(uri, settings);
  }
}

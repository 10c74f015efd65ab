package dev.incumbent.fence.zookeeper;

import dev.incumbent.coordinators.zookeeper.ZooKeeperSessions;
import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.FenceProvider;
import dev.incumbent.spi.FenceSettings;
import java.util.Set;
import org.jetbrains.annotations.ApiStatus;

/**
 * Opens a {@link ZooKeeperFence} by a URI of the ZooKeeper coordinator's form, whose path is the
 * fence's node. It has no options.
 */
@ApiStatus.Internal
public final class ZooKeeperFenceProvider implements FenceProvider {
  @Override
  public Set<String> schemes() {
    return Set.of("zookeeper");
  }

  @Override
  public ManagedFence open(CoordinatorUri uri, FenceSettings settings) {
    return new ZooKeeperFence(ZooKeeperSessions.of(uri, settings), settings.timeout());
  }
}

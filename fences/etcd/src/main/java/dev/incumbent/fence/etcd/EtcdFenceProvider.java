package dev.incumbent.fence.etcd;

import dev.incumbent.coordinators.etcd.EtcdTransactions;
import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.FenceProvider;
import dev.incumbent.spi.FenceSettings;
import java.util.Set;
import org.jetbrains.annotations.ApiStatus;

/**
 * Opens an {@link EtcdFence} by a URI of the etcd coordinator's form, whose path is the fence's
 * key. It has no options.
 */
@ApiStatus.Internal
public final class EtcdFenceProvider implements FenceProvider {
  @Override
  public Set<String> schemes() {
    return Set.of("etcd");
  }

  @Override
  public ManagedFence open(CoordinatorUri uri, FenceSettings settings) {
    EtcdTransactions transactions = EtcdTransactions.of(uri, settings);
    return new EtcdFence(
        transactions, EtcdFence.defaultName(transactions.key()), settings.timeout());
  }
}

package dev.incumbent.cli;

import dev.incumbent.spi.ClientConfig;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option for shared renewals, which {@code run} and {@code agent} have in common. */
public final class RenewalOptions {
  @Option(
      names = "--shared-renewals",
      arity = "0..1",
      paramLabel = "true|false",
      description =
          "Renew all idle leaderships with one small write. Default: from the"
              + " first on etcd, and from 8 on PostgreSQL, MySQL, MariaDB and ZooKeeper.")
  private @Nullable Boolean shared;

  public ClientConfig applyTo(ClientConfig config) {
    return shared == null ? config : config.withSharedRenewals(shared);
  }
}

package dev.incumbent.cli;

import dev.incumbent.spi.ClientConfig;
import picocli.CommandLine.Option;

/** The option for shared renewals, which {@code run} and {@code agent} have in common. */
public final class RenewalOptions {
  @Option(
      names = "--shared-renewals",
      description =
          "Renew all idle leaderships with one small write, on PostgreSQL, etcd and ZooKeeper.")
  private boolean shared;

  public ClientConfig applyTo(ClientConfig config) {
    return shared ? config.withSharedRenewals() : config;
  }
}

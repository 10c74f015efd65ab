package dev.incumbent.lab.faults;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The immutable settings of a fault run.
 *
 * @param seed determines the order, targets and duration of the faults
 * @param minutes how long to keep injecting faults; 0 injects each kind once
 * @param kinds the kinds of fault to inject; if empty, the run has no faults
 * @param nodes 3 or 5
 * @param ttl the sessions' time to live
 * @param broken the seeded bug to run with, if any
 * @param tls the credentials, if the cluster requires TLS
 */
public record FaultsConfig(
    long seed,
    long minutes,
    List<String> kinds,
    int nodes,
    Duration ttl,
    Optional<SeededBug> broken,
    Optional<Credentials> tls) {
  /**
   * The credentials of a run.
   *
   * @param clientQuery what clients append to the cluster's URI
   */
  public record Credentials(Path node, String clientQuery) {}

  public FaultsConfig {
    kinds = List.copyOf(kinds);
  }

  /** Returns a copy with a seeded bug. */
  public FaultsConfig breaking(SeededBug bug) {
    return new FaultsConfig(seed, minutes, kinds, nodes, ttl, Optional.of(bug), tls);
  }

  /** Returns a copy with mutual TLS. */
  public FaultsConfig withTls(Credentials credentials) {
    return new FaultsConfig(seed, minutes, kinds, nodes, ttl, broken, Optional.of(credentials));
  }
}

package dev.incumbent.spi;

import java.time.Instant;
import java.util.Optional;

/**
 * Another library's elector that holds the lock of an election, such as client-go's on a Kubernetes
 * Lease. It has no token, and may have died since it last renewed.
 *
 * @param identity the name that it gave itself
 * @param renewed when it last renewed, by its own clock; empty if it does not say
 */
public record ForeignHolder(String identity, Optional<Instant> renewed) {}

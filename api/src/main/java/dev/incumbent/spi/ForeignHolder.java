package dev.incumbent.spi;

import java.time.Instant;
import java.util.Optional;

/**
 * Another library's elector that holds the lock of an election, such as client-go on a Kubernetes
 * Lease. It has no fencing token, and may have died since its last renewal.
 *
 * @param identity the name that it uses for itself
 * @param renewed the time of its last renewal, by its own clock; empty if it does not record one
 */
public record ForeignHolder(String identity, Optional<Instant> renewed) {}

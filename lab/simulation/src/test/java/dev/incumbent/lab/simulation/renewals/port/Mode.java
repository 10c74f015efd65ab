package dev.incumbent.lab.simulation.renewals.port;

/** How the candidates of an election campaign. All but the first are {@code ON_SUSPICION}. */
public enum Mode {
  AFTER_LEASE,
  ON_SUSPICION,
  FAST_FAILOVER,
  SURVIVES_OUTAGES
}

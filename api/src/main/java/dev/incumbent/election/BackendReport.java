package dev.incumbent.election;

import java.time.Instant;
import java.util.Optional;

/**
 * What a coordinator's backend reports about itself, for diagnosis only.
 *
 * @param detail the settings that determine durability; contains no secrets
 * @param remedy what an operator should change or verify; empty if no action is needed
 * @param clock the backend's wall-clock time when it replied; empty if it does not report one
 */
public record BackendReport(
    Durability durability, String detail, String remedy, Optional<Instant> clock) {
  /** Whether an acknowledged write survives a crash or a failover of the backend. */
  public enum Durability {
    /** Every acknowledged write survives. */
    DURABLE,
    /** An acknowledged write can be lost, so a token can be granted twice. */
    AT_RISK,
    /** The settings that determine durability are not visible to a client. */
    UNKNOWN
  }

  /** Returns a report for a backend that keeps every acknowledged write. */
  public static BackendReport durable(String detail) {
    return new BackendReport(Durability.DURABLE, detail, "", Optional.empty());
  }

  /** Returns a report for a backend that can lose an acknowledged write. */
  public static BackendReport atRisk(String detail, String remedy) {
    return new BackendReport(Durability.AT_RISK, detail, remedy, Optional.empty());
  }

  /** Returns a report for a backend whose settings a client cannot see. */
  public static BackendReport unknown(String remedy) {
    return new BackendReport(
        Durability.UNKNOWN, "a client cannot see the server's settings", remedy, Optional.empty());
  }

  /** Returns a copy of this report with the backend's wall-clock time. */
  public BackendReport at(Instant time) {
    return new BackendReport(durability, detail, remedy, Optional.of(time));
  }
}

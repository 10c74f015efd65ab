package dev.incumbent.election;

import java.time.Instant;
import java.util.Optional;

/**
 * What a coordinator's backend reports about itself, for diagnosis only.
 *
 * @param detail the settings that decide the durability; contains no secret
 * @param remedy what an operator should change or verify; empty if nothing
 * @param clock the backend's wall clock while it answered; empty if it does not report one
 */
public record BackendReport(
    Durability durability, String detail, String remedy, Optional<Instant> clock) {
  /** Whether an acknowledged write survives a crash or a failover of the backend. */
  public enum Durability {
    /** It does. */
    DURABLE,
    /** It can be lost, so a token can be granted twice. */
    AT_RISK,
    /** A client cannot see the settings that decide it. */
    UNKNOWN
  }

  /** A backend that keeps every acknowledged write. */
  public static BackendReport durable(String detail) {
    return new BackendReport(Durability.DURABLE, detail, "", Optional.empty());
  }

  /** A backend that can lose an acknowledged write. */
  public static BackendReport atRisk(String detail, String remedy) {
    return new BackendReport(Durability.AT_RISK, detail, remedy, Optional.empty());
  }

  /** A backend whose settings a client cannot see. */
  public static BackendReport unknown(String remedy) {
    return new BackendReport(
        Durability.UNKNOWN, "a client cannot see the server's settings", remedy, Optional.empty());
  }

  /** The same report with the backend's time. */
  public BackendReport at(Instant time) {
    return new BackendReport(durability, detail, remedy, Optional.of(time));
  }
}

package dev.incumbent.election;

import java.time.Instant;
import java.util.Optional;

/**
 * What a coordinator's backend reports about itself, for diagnosis only.
 *
 * @param detail the settings that determine durability; contains no secrets
 * @param remedy what an operator should change or verify; empty if no action is needed
 * @param clock the backend's wall-clock time when it replied; empty if it does not report one
 * @param atomicity the result of racing conditional writes; empty if the backend needs no such test
 * @param oldSnapshot describes a long transaction that makes renewals slower; empty if none is
 *     known
 */
public record BackendReport(
    Durability durability,
    String detail,
    String remedy,
    Optional<Instant> clock,
    Optional<Atomicity> atomicity,
    Optional<String> oldSnapshot) {
  /** Creates a report without an old snapshot. */
  public BackendReport(
      Durability durability,
      String detail,
      String remedy,
      Optional<Instant> clock,
      Optional<Atomicity> atomicity) {
    this(durability, detail, remedy, clock, atomicity, Optional.empty());
  }

  /** Creates a report without a test of atomicity. */
  public BackendReport(
      Durability durability, String detail, String remedy, Optional<Instant> clock) {
    this(durability, detail, remedy, clock, Optional.empty());
  }

  /**
   * The result of racing conditional writes, for a protocol whose servers differ in that respect.
   *
   * @param atomic whether at most one writer won each race; empty if the test was inconclusive
   */
  public record Atomicity(Optional<Boolean> atomic, String detail) {
    /** Returns the result of a test in which no race had several winners. */
    public static Atomicity held(String detail) {
      return new Atomicity(Optional.of(true), detail);
    }

    /** Returns the result of a test in which a race had several winners. */
    public static Atomicity violated(String detail) {
      return new Atomicity(Optional.of(false), detail);
    }

    /** Returns the result of a test that could not be completed. */
    public static Atomicity unknown(String why) {
      return new Atomicity(Optional.empty(), why);
    }
  }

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
    return new BackendReport(durability, detail, remedy, Optional.of(time), atomicity, oldSnapshot);
  }

  /** Returns a copy of this report with the result of a test of atomicity. */
  public BackendReport with(Atomicity tested) {
    return new BackendReport(durability, detail, remedy, clock, Optional.of(tested), oldSnapshot);
  }

  /** Returns a copy of this report with the description of an old snapshot. */
  public BackendReport withOldSnapshot(String description) {
    return new BackendReport(
        durability, detail, remedy, clock, atomicity, Optional.of(description));
  }
}

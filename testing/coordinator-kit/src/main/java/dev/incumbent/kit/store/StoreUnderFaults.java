package dev.incumbent.kit.store;

import dev.incumbent.election.ElectionName;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import java.time.Duration;
import java.util.Optional;

/**
 * Describes a real server to the {@link StoreFaultsKit}, with the faults that can be injected.
 * Checks that need a missing fault are reported as skipped.
 */
public final class StoreUnderFaults {
  /** Deletes one election's record directly in the store, bypassing all clients. */
  @FunctionalInterface
  public interface Deletion {
    void delete(ElectionName election) throws Exception;
  }

  /** Takes a backup of the whole store or of one election's record. */
  @FunctionalInterface
  public interface Backup {
    /** Takes the backup, and returns the action that restores it, which may restart the server. */
    Step take(ElectionName election) throws Exception;
  }

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final StoreServer server;
  private final Duration lease;
  private Optional<Step> failover = Optional.empty();
  private Optional<Deletion> deletion = Optional.empty();
  private Optional<Backup> backup = Optional.empty();
  private boolean sharesRenewals;
  private Duration patience = PATIENCE;
  private Step close = () -> {};

  private StoreUnderFaults(StoreServer server, Duration lease) {
    this.server = server;
    this.lease = lease;
  }

  /**
   * Describes a server with no optional faults.
   *
   * @param lease a short TTL that the server can sustain; a check takes about ten leases
   */
  public static StoreUnderFaults of(StoreServer server, Duration lease) {
    return new StoreUnderFaults(server, lease);
  }

  /**
   * Sets how to fail over to another server. If clients must then connect elsewhere, {@link
   * StoreServer#port} must return the new port.
   */
  public StoreUnderFaults failingOverBy(Step value) {
    failover = Optional.of(value);
    return this;
  }

  public StoreUnderFaults deletedBy(Deletion value) {
    deletion = Optional.of(value);
    return this;
  }

  public StoreUnderFaults restoredBy(Backup value) {
    backup = Optional.of(value);
    return this;
  }

  /**
   * Connects every client {@linkplain dev.incumbent.spi.ClientConfig#withSharedRenewals with shared
   * renewals}. A check then waits until the record is quiescent before its first fault.
   */
  public StoreUnderFaults sharesRenewals() {
    sharesRenewals = true;
    return this;
  }

  /** Sets how long the checks wait for a new leader after a fault has ended. Default: 60 s. */
  public StoreUnderFaults patience(Duration value) {
    patience = value;
    return this;
  }

  /** Sets a cleanup action that runs after each check, regardless of its result. */
  public StoreUnderFaults closedBy(Step value) {
    close = value;
    return this;
  }

  StoreServer server() {
    return server;
  }

  Duration lease() {
    return lease;
  }

  Optional<Step> failover() {
    return failover;
  }

  Optional<Deletion> deletion() {
    return deletion;
  }

  Optional<Backup> backup() {
    return backup;
  }

  boolean hasSharedRenewals() {
    return sharesRenewals;
  }

  Duration patience() {
    return patience;
  }

  void close() throws Exception {
    close.run();
  }
}

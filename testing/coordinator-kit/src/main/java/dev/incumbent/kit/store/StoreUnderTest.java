package dev.incumbent.kit.store;

import dev.incumbent.election.ElectionName;
import dev.incumbent.kit.store.StoreUnderFaults.Deletion;
import dev.incumbent.store.LeaseStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import org.opentest4j.TestAbortedException;

/** Describes an empty store to the {@link LeaseStoreKit}, and how to connect to it. */
public final class StoreUnderTest {
  /** Opens an independent client of the store, as another process would. */
  @FunctionalInterface
  public interface Stores {
    /**
     * Opens the store.
     *
     * @param port the loopback port of the server or of a proxy to it; 0 if there is no server
     * @param callTimeout the time within which each call must return or fail
     */
    LeaseStore open(int port, Duration callTimeout) throws Exception;
  }

  /** Changes the password or token of one login on the server. */
  @FunctionalInterface
  public interface Rotation {
    /** Returns a new secret. From then on, new connections with an earlier one are rejected. */
    String next() throws Exception;
  }

  /** Overwrites an election's existing entry with foreign data, bypassing all clients. */
  @FunctionalInterface
  public interface Damage {
    void overwrite(ElectionName election) throws Exception;
  }

  /** A call timeout that is long enough for a busy machine. */
  static final Duration LONG_CALL = Duration.ofSeconds(5);

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  record RotatedLogin(int port, Rotation rotation, Function<Path, Stores> stores) {}

  private final OptionalInt port;
  private final Stores stores;
  private Optional<Deletion> deletion = Optional.empty();
  private Optional<Damage> damage = Optional.empty();
  private Optional<RotatedLogin> login = Optional.empty();
  private Duration patience = PATIENCE;
  private boolean keepsConnections;

  private StoreUnderTest(OptionalInt port, Stores stores) {
    this.port = port;
    this.stores = stores;
  }

  /** Describes a store in a file or in memory. */
  public static StoreUnderTest local(Stores stores) {
    return new StoreUnderTest(OptionalInt.empty(), stores);
  }

  /** Describes a store whose server listens on the given loopback port. */
  public static StoreUnderTest at(int port, Stores stores) {
    return new StoreUnderTest(OptionalInt.of(port), stores);
  }

  /** Sets how to delete a record directly in the store, bypassing all clients. */
  public StoreUnderTest deletedBy(Deletion value) {
    deletion = Optional.of(value);
    return this;
  }

  /** Sets how to damage a record directly in the store. */
  public StoreUnderTest damagedBy(Damage value) {
    damage = Optional.of(value);
    return this;
  }

  /**
   * Sets how to rotate a secret. The kit calls {@code rotation} before it opens the store.
   *
   * @param withSecretFile opens the store with a login whose secret is in the given file
   */
  public StoreUnderTest rotatedBy(Rotation rotation, Function<Path, Stores> withSecretFile) {
    return rotatedBy(
        port.orElseThrow(() -> new IllegalStateException("a login requires a server")),
        rotation,
        withSecretFile);
  }

  /** Like {@link #rotatedBy(Rotation, Function)}, on a separate server that requires a login. */
  public StoreUnderTest rotatedBy(
      int serverPort, Rotation rotation, Function<Path, Stores> withSecretFile) {
    login = Optional.of(new RotatedLogin(serverPort, rotation, withSecretFile));
    return this;
  }

  /** Sets how long the checks wait for an expected event. Default: 60 s. */
  public StoreUnderTest patience(Duration value) {
    patience = value;
    return this;
  }

  /**
   * Declares that the client library keeps idle connections open for a while after the store is
   * closed. Mention this in the coordinator's documentation.
   */
  public StoreUnderTest keepingIdleConnections() {
    keepsConnections = true;
    return this;
  }

  void requireClosing() {
    if (keepsConnections) {
      throw new TestAbortedException("skipped for a store whose library keeps idle connections");
    }
  }

  Duration patience() {
    return patience;
  }

  /** Returns how to delete a record, or skips the check if the store cannot. */
  Deletion deletion() {
    return deletion.orElseThrow(
        () -> new TestAbortedException("skipped for a store whose records cannot be deleted"));
  }

  Damage damage() {
    return damage.orElseThrow(
        () -> new TestAbortedException("skipped for a store whose records cannot be damaged"));
  }

  RotatedLogin login() {
    return login.orElseThrow(
        () -> new TestAbortedException("skipped for a store without a secret file"));
  }

  /** Starts a proxy to the server, or skips the check if the store has no server. */
  TcpProxy newProxy() throws IOException {
    return new TcpProxy(
        port.orElseThrow(
            () -> new TestAbortedException("skipped for a store without a network connection")));
  }

  StoreClient open() throws Exception {
    return open(port.orElse(0), LONG_CALL);
  }

  StoreClient open(TcpProxy proxy, Duration callTimeout) throws Exception {
    return open(proxy.port(), callTimeout);
  }

  StoreClient open(TcpProxy proxy, Path secretFile) throws Exception {
    return new StoreClient(
        login().stores().apply(secretFile).open(proxy.port(), LONG_CALL), patience);
  }

  private StoreClient open(int at, Duration callTimeout) throws Exception {
    return new StoreClient(stores.open(at, callTimeout), patience);
  }
}

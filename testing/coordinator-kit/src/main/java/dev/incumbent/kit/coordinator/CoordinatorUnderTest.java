package dev.incumbent.kit.coordinator;

import dev.incumbent.election.Coordinator;
import dev.incumbent.spi.ClientConfig;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Describes a backend to the {@link CoordinatorKit}: how to connect to it, and which faults can be
 * injected. Faults are optional, and checks that need a missing one are reported as skipped.
 * Everything else is required.
 *
 * <p>The kit uses new election, candidate and key names in each check, so one backend can serve all
 * checks.
 */
public final class CoordinatorUnderTest {
  /** Connects a new, independent client, as another process would. */
  @FunctionalInterface
  public interface Clients {
    Coordinator connect(ClientConfig config) throws Exception;
  }

  /** An action on the backend or on a client's connection to it. */
  @FunctionalInterface
  public interface Step {
    void run() throws Exception;
  }

  /** Cuts off one client: all traffic in both directions is dropped, without any error. */
  @FunctionalInterface
  public interface Cut {
    /** Cuts off the client, and returns the action that reconnects it. */
    Step cut(Coordinator client) throws Exception;
  }

  /** Makes the backend's quorum, or the whole backend, unavailable to all clients. */
  @FunctionalInterface
  public interface Loss {
    /** Starts the outage, and returns the action that ends it. */
    Step lose() throws Exception;
  }

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final Duration lease;
  private final Clients clients;
  private Optional<Cut> cut = Optional.empty();
  private Optional<Cut> kill = Optional.empty();
  private Optional<Step> restart = Optional.empty();
  private Optional<Loss> quorumLoss = Optional.empty();
  private boolean signalsEveryEnd;
  private boolean sharesRenewals;
  private Duration patience = PATIENCE;
  private LongSupplier clock = System::nanoTime;
  private Step close = () -> {};

  private CoordinatorUnderTest(Duration lease, Clients clients) {
    this.lease = lease;
    this.clients = clients;
  }

  /**
   * Describes a backend with no optional faults.
   *
   * @param lease the TTL for checks that wait for a lease to expire. A shorter one makes them
   *     faster, but it must be long enough for a loaded machine.
   */
  public static CoordinatorUnderTest of(Duration lease, Clients clients) {
    return new CoordinatorUnderTest(lease, clients);
  }

  /** Sets how to cut off a client that {@link Clients} created. */
  public CoordinatorUnderTest cutBy(Cut value) {
    cut = Optional.of(value);
    return this;
  }

  /**
   * Sets how to simulate the death of a client that {@link Clients} created: its connections are
   * closed from its side, as the operating system would do, and all later traffic is dropped.
   */
  public CoordinatorUnderTest killedBy(Cut value) {
    kill = Optional.of(value);
    return this;
  }

  /** Sets how to restart the whole backend without losing its data. */
  public CoordinatorUnderTest restartedBy(Step value) {
    restart = Optional.of(value);
    return this;
  }

  /** Sets how to prevent the backend from making changes. */
  public CoordinatorUnderTest quorumLostBy(Loss value) {
    quorumLoss = Optional.of(value);
    return this;
  }

  /** Declares that the stop signal is also set when the work returns or throws by itself. */
  public CoordinatorUnderTest signalsEveryEnd() {
    signalsEveryEnd = true;
    return this;
  }

  /**
   * Connects every client {@linkplain ClientConfig#withSharedRenewals with shared renewals}. After
   * a candidate is elected or queued, a check then waits until the record is quiescent.
   */
  public CoordinatorUnderTest sharesRenewals() {
    sharesRenewals = true;
    return this;
  }

  /** Sets how long the checks wait for an expected event. Default: 30 s. */
  public CoordinatorUnderTest patience(Duration value) {
    patience = value;
    return this;
  }

  /**
   * Sets the monotonic clock for a backend that does not run in real time, such as a simulation.
   * Leases, timeouts and waits for forbidden events are measured on it.
   */
  public CoordinatorUnderTest timedBy(LongSupplier nanos) {
    clock = nanos;
    return this;
  }

  /** Sets a cleanup action that runs after each check, regardless of its result. */
  public CoordinatorUnderTest closedBy(Step value) {
    close = value;
    return this;
  }

  Duration lease() {
    return lease;
  }

  Coordinator connect(ClientConfig config) throws Exception {
    return clients.connect(config);
  }

  Optional<Cut> cut() {
    return cut;
  }

  Optional<Cut> kill() {
    return kill;
  }

  Optional<Step> restart() {
    return restart;
  }

  Optional<Loss> quorumLoss() {
    return quorumLoss;
  }

  boolean isEveryEndSignalled() {
    return signalsEveryEnd;
  }

  boolean hasSharedRenewals() {
    return sharesRenewals;
  }

  Duration patience() {
    return patience;
  }

  long nanos() {
    return clock.getAsLong();
  }

  void close() throws Exception {
    close.run();
  }
}

package dev.incumbent.core.records.step;

import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.session.ClockReading;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.time.RandomSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The context that all parts share during one event: the time, and the actions so far. Events are
 * numbered, so a larger number means a later start, whatever the clock shows.
 */
public final class RecordStep {
  /** The largest random step between versions, which leaves room for four billion writes. */
  private static final long MAX_VERSION_STEP = 1L << 30;

  private final RandomSource random;
  private final FutureTimestamps futureTimestamps = new FutureTimestamps();
  private final StoreCapabilities capabilities;

  private final long startNanos;

  /** The clocks at the current event. Time stands still while it is handled. */
  private ClockReading now;

  /** Counts the host's events from 1, so that 0 can mean never. */
  private long eventNumber;

  /** The last error while the store counts as unreachable; otherwise empty. */
  private Optional<String> unreachable = Optional.empty();

  /** What the current event has caused so far, in order. Empty between events. */
  private List<StoreAction> actions = new ArrayList<>();

  /** Whether the store follows {@link WriteHints}. */
  public boolean usesHints;

  /** Whether the host performs {@link StoreAction.Watch}. */
  public boolean usesWatches;

  /** Whether heartbeats may renew the session's idle leaderships. Set before the first event. */
  public boolean sharesRenewals;

  /** The last start of the server; empty if the store does not forget writes when it restarts. */
  public Optional<ServerStart> serverStart = Optional.empty();

  /** The last start for which a postponed campaign has been logged. */
  public Optional<ServerStart> loggedStart = Optional.empty();

  /** With fewer idle leaderships than this, each is renewed by its own write. */
  public int minIdleLeaderships = 1;

  /** Whether renewals are shared although the application has not asked for that. */
  public boolean sharesByDefault;

  /**
   * Whether the holder's own reads, and not notifications, show it that a quiescent record is
   * unchanged. Set before the first event.
   */
  public boolean pollsQuiescentRecords;

  public RecordStep(RandomSource random, StoreCapabilities capabilities, ClockReading now) {
    this.random = random;
    this.capabilities = capabilities;
    this.now = now;
    startNanos = now.nanos();
  }

  public void begin(ClockReading reading) {
    now = reading;
    eventNumber++;
  }

  public List<StoreAction> take() {
    List<StoreAction> taken = actions;
    actions = new ArrayList<>();
    return taken;
  }

  public RandomSource random() {
    return random;
  }

  public StoreCapabilities capabilities() {
    return capabilities;
  }

  public long pollNanos() {
    return capabilities.pollEvery().toNanos();
  }

  public long nanos() {
    return now.nanos();
  }

  /** When the node started. */
  public long startNanos() {
    return startNanos;
  }

  public long wallMillis() {
    return now.wallMillis();
  }

  /** The number of this event. */
  public long eventNumber() {
    return eventNumber;
  }

  /** Records why the store is unreachable; empty if it is reachable. */
  public void unreachable(Optional<String> why) {
    unreachable = why;
  }

  public boolean isUnreachable() {
    return unreachable.isPresent();
  }

  /**
   * The failure to report for a call that definitely had no effect: {@code NO_QUORUM} while the
   * store is unreachable, else {@code UNAVAILABLE}.
   */
  public Failure unavailable(Failure failure) {
    return unreachable
        .map(why -> Failure.of(FailureCode.NO_QUORUM, why))
        .orElseGet(() -> Failure.of(FailureCode.UNAVAILABLE, failure.message()));
  }

  public void act(StoreAction action) {
    actions.add(action);
  }

  public void send(long connection, ServerMessage message) {
    act(new StoreAction.Send(connection, message));
  }

  public void warn(String message) {
    act(new StoreAction.Log(false, message));
  }

  /** The age of a timestamp in that record ({@link FutureTimestamps}). */
  public long ageMillis(ElectionName name, long timestampMillis) {
    return futureTimestamps.ageMillis(name, timestampMillis, wallMillis(), nanos());
  }

  /**
   * Picks a random next version, so that no two writes of a record share one, even after a
   * rollback.
   */
  public long nextVersion(long version) {
    return version == 0
        ? (random.nextLong() >>> 2) + 1
        : version + 1 + random.nextLong(MAX_VERSION_STEP);
  }
}

package dev.incumbent.core.records.heartbeat;

import dev.incumbent.core.codec.CodecException;
import dev.incumbent.core.machine.Heartbeat;
import dev.incumbent.core.machine.QuiescentHint;
import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.records.call.StoreCallTable;
import dev.incumbent.core.records.call.StoreDenials;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.core.records.step.WriteHints;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoredRecord;
import java.util.Optional;

/**
 * Reads and writes one heartbeat record, one call at a time. Each write is conditional on the
 * version and the server that were seen last. The calls do not wait in the {@code CallWindow}.
 *
 * <p>Reads that keep failing, and repeated conflicts on an unchanged record, are reported as a
 * denial (L-6). Row-level security that hides the record causes such conflicts.
 */
public final class HeartbeatSlot {
  /** Receives the result of each call. */
  interface Listener {
    void wasRead(Content content, long sentNanos);

    void wasWritten(Heartbeat heartbeat, long sentNanos);

    /** Another write came first, or another server replied. */
    void conflicted();

    void failed(Failure failure, boolean writes);

    /** Whether the client can do without these calls, so that a failure is no denial. */
    default boolean isOptional() {
      return false;
    }
  }

  /** What a slot contains. */
  public record Content(Optional<Heartbeat> heartbeat, boolean isElection, boolean isDamaged) {
    public static Content of(ElectionName name, Optional<StoredRecord> stored) {
      boolean hasToken = stored.filter(it -> it.token() > 0).isPresent();
      try {
        Optional<RecordState> state = stored.map(it -> RecordState.decode(name, it.body()));
        return new Content(
            state.flatMap(Heartbeat::of),
            state.filter(RecordState::wasElection).isPresent(),
            false);
      } catch (CodecException _) {
        return new Content(Optional.empty(), hasToken, true);
      }
    }

    public Optional<Heartbeat> of(QuiescentHint hint) {
      return heartbeat.filter(it -> it.epoch() == hint.epoch());
    }

    /** Whether it is absent or unreadable, which proves nothing about any chain. */
    public boolean isMissing() {
      return heartbeat.isEmpty() && !isElection;
    }
  }

  /** Fewer are normal after a failover. */
  private static final int FALSE_CONFLICTS = 3;

  private final RecordStep step;
  private final StoreCallTable calls;
  private final int number;
  private final ElectionName name;
  private final Listener listener;

  /**
   * The server that returned {@link #version}, and the only one that may execute the next write.
   */
  private Optional<String> server = Optional.empty();

  /** The version that was last read or written, and that the next write replaces; 0 if absent. */
  private long version;

  private boolean hasCallInFlight;

  /**
   * The event number at which a read last failed. If the store has answered a later call, it is not
   * down, so the next failure counts against this record.
   */
  private long failedReadEvent;

  /** The number of conflicts since the version last changed. */
  private long conflicts;

  HeartbeatSlot(RecordStep step, StoreCallTable calls, int number, Listener listener) {
    this.step = step;
    this.calls = calls;
    this.number = number;
    this.name = Heartbeat.name(number);
    this.listener = listener;
  }

  int number() {
    return number;
  }

  ElectionName name() {
    return name;
  }

  Optional<String> server() {
    return server;
  }

  boolean isBusy() {
    return hasCallInFlight;
  }

  boolean isDenied() {
    return calls.denials().isDenied(StoreDenials.readOf(name))
        || calls.denials().isDenied(StoreDenials.recordOf(name))
        || calls.denials().isDenied(StoreDenials.writeOf(name));
  }

  /** Makes this the record that the next write replaces. */
  void accept(Sighting sighting) {
    long found = sighting.stored().map(StoredRecord::version).orElse(0L);
    conflicts = found == version ? conflicts : 0;
    version = found;
    server = sighting.server();
  }

  void read() {
    hasCallInFlight = true;
    long sentNanos = step.nanos();
    calls.read(
        name,
        false,
        new StoreCallTable.Reading() {
          @Override
          public void read(Sighting sighting) {
            hasCallInFlight = false;
            calls.denials().succeeded(StoreDenials.recordOf(name));
            accept(sighting);
            listener.wasRead(Content.of(name, sighting.stored()), sentNanos);
          }

          @Override
          public void failed(Failure failure) {
            hasCallInFlight = false;
            if (calls.answeredEvent() > failedReadEvent && !calls.isPaused() && !isOptional()) {
              String cause = "heartbeat record '" + name + "' cannot be read: " + failure.message();
              calls
                  .denials()
                  .failed(
                      StoreDenials.recordOf(name), true, false, Failure.of(failure.code(), cause));
            }
            failedReadEvent = step.eventNumber();
            listener.failed(failure, false);
          }

          @Override
          public boolean isOptional() {
            return listener.isOptional();
          }
        });
  }

  /**
   * @param renews whether it is part of a renewal, and so is sent even while the store asks for a
   *     pause
   */
  void write(Heartbeat heartbeat, boolean renews) {
    hasCallInFlight = true;
    long sentNanos = step.nanos();
    StoredRecord next = new StoredRecord(step.nextVersion(version), 0, "", heartbeat.encode(name));
    calls.set(
        name,
        version,
        next,
        server,
        WriteHints.NONE,
        renews,
        new StoreCallTable.Setting() {
          @Override
          public void wasSet(boolean done) {
            hasCallInFlight = false;
            if (done) {
              calls.denials().succeeded(StoreDenials.writeOf(name));
              accept(new Sighting(Optional.of(next), server));
              listener.wasWritten(heartbeat, sentNanos);
            } else if (++conflicts < FALSE_CONFLICTS) {
              listener.conflicted();
            } else {
              reportConflicts();
            }
          }

          @Override
          public void failed(Failure failure) {
            hasCallInFlight = false;
            listener.failed(failure, true);
          }

          @Override
          public boolean isOptional() {
            return listener.isOptional();
          }
        });
  }

  private void reportConflicts() {
    String message =
        "the store rejects conditional writes to heartbeat record '"
            + name
            + "' although it has not changed. Let every candidate read and write such records";
    Failure failure = Failure.of(FailureCode.UNAVAILABLE, message);
    if (!listener.isOptional()) {
      calls.denials().failed(StoreDenials.writeOf(name), true, true, failure);
    }
    listener.failed(failure, true);
  }
}

package dev.incumbent.core.records.call;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.internal.LockNames;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Tracks which server replies to the reads of all records, and since when.
 *
 * <p>Guarantees (S-2): a lease that an earlier server acknowledged began before {@link
 * #sinceNanos}, unless two servers accept writes. A server that returns counts from its return.
 */
public final class ServerChanges {
  private final RecordStep step;

  /** The server that answered the last read of any record; empty if unknown. */
  private Optional<String> server = Optional.empty();

  /** The record of that read. An idle client reads it again as a probe. Empty after a denial. */
  private Optional<ElectionName> lastRead = Optional.empty();

  /**
   * From when {@link #server} has certainly been the only one to reply. Valid after the first
   * reply.
   */
  private long sinceNanos;

  /** The event number of the last reply that came from another server than the one before it. */
  private long sinceEvent;

  /**
   * The value of {@link #sinceEvent} at the last change that {@link #confirm} found to be a
   * failover; 0 if there was none.
   */
  private long confirmedEvent;

  /**
   * Whether the next reply restarts {@link #sinceNanos} even if it is from the same server: at
   * first, after a failed call, and after a reply to a read that predates the last change.
   */
  private boolean inDoubt = true;

  /**
   * Whether a read has shown the server since the last ping, so the next ping need not be a probe.
   */
  private boolean readSincePing;

  /**
   * When a reply to this or another session of the client last showed a change; empty if none has.
   * Unlike {@link #sinceNanos}, neither the first reply nor a failed call sets it.
   */
  private OptionalLong seenNanos = OptionalLong.empty();

  /**
   * Whether the reply that set {@link #seenNanos} was to a read that predates the previous change.
   * It may be from a former server, so the next reply sets that time again.
   */
  private boolean mayBeLate;

  /** Whether all records are known to be on one server, so that any change is a failover. */
  private boolean hasOneServer;

  ServerChanges(RecordStep step) {
    this.step = step;
  }

  /** Records the reply to a read that started at this event number. */
  void replied(ElectionName election, Optional<String> now, long sentEvent) {
    boolean differs = !now.equals(server);
    hasOneServer |= LockNames.isWide(election);
    if ((differs && server.isPresent()) || mayBeLate) {
      mayBeLate = sentEvent < sinceEvent;
      seenNanos = OptionalLong.of(step.nanos());
    }
    if (differs || inDoubt) {
      // This may be a former server's late reply, so the next reply restarts the time too.
      inDoubt = sentEvent < sinceEvent;
      sinceNanos = step.nanos();
      sinceEvent = differs ? step.eventNumber() : sinceEvent;
    }
    if (differs && (hasOneServer || lastRead.equals(Optional.of(election)))) {
      confirm();
    }
    server = now;
    lastRead = Optional.of(election);
    readSincePing = true;
  }

  /** Another server may come and go while calls fail, so the next reply restarts the time. */
  void failed() {
    inDoubt = true;
  }

  /** Whether another reply from this server would change nothing here. */
  public boolean isSteady(Optional<String> expected) {
    return !inDoubt && !mayBeLate && server.equals(expected);
  }

  /** When the reply arrived that showed the latest change. */
  public long sinceNanos() {
    return sinceNanos;
  }

  /**
   * Records that one record came from two servers. Only that affects records whose server looks
   * unchanged, or an adapter that spreads records over servers could never grant anything.
   */
  public void confirm() {
    confirmedEvent = sinceEvent;
  }

  /**
   * Confirms every further change, because the sweep and wide groups rarely read a record twice in
   * a row. A store that supports them has all records on one server.
   */
  public void assumeOneServer() {
    hasOneServer = true;
  }

  /**
   * When a reply last showed a change, confirmed or not. Failed calls do not move it, or each one
   * would block a whole wide group for a lease.
   */
  public OptionalLong seenNanos() {
    return seenNanos;
  }

  public void seenAt(long nanos) {
    if (nanos - seenNanos.orElse(nanos) >= 0) {
      seenNanos = OptionalLong.of(nanos);
    }
  }

  /** Whether a confirmed change was seen after this event number. */
  public boolean changedAfter(long eventNumber) {
    return confirmedEvent > eventNumber;
  }

  /** The record that an idle client reads instead of every second ping, which shows no server. */
  Optional<ElectionName> takeProbe() {
    Optional<ElectionName> probe = lastRead.filter(_ -> server.isPresent() && !readSincePing);
    readSincePing = probe.isPresent();
    return probe;
  }

  /** Stops probing until a read succeeds, because the record may be the one that is denied. */
  void denied() {
    lastRead = Optional.empty();
  }

  void checkInvariants() {
    check(confirmedEvent <= sinceEvent, "only a change that was seen is confirmed");
    check(!mayBeLate || seenNanos.isPresent(), "only a change can be late");
  }
}

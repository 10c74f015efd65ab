package dev.incumbent.core.records.sync;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.records.call.KnownRecord;
import dev.incumbent.core.records.call.PendingWrite;
import dev.incumbent.core.records.call.PendingWrite.Asked;
import dev.incumbent.session.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The writes whose outcome is not known yet. They all replace the same version, so the store
 * accepts at most one of them.
 *
 * <p>A write is recognized by its random number, which appears in the record that it produced and
 * in the markers of at least the next {@value #MAX} records. Once the record has advanced without
 * it, the write has not taken effect and never will. If reads can be stale, that record may belong
 * to a history that a rollback has discarded, so the outcome is unknown.
 *
 * <p>If the markers no longer show the outcome, the session's next write ends anything that the
 * client was not told about.
 */
final class UnconfirmedWrites {
  static final int MAX = 16;

  /**
   * The oldest first, including the write in flight. Beyond {@link #MAX}, the oldest is forgotten.
   */
  private final List<PendingWrite> attempts = new ArrayList<>();

  boolean isEmpty() {
    return attempts.isEmpty();
  }

  void add(PendingWrite write) {
    attempts.add(write);
    if (attempts.size() > MAX) {
      attempts.remove(0);
    }
  }

  void remove(PendingWrite write) {
    attempts.remove(write);
  }

  void clear() {
    attempts.clear();
  }

  /** Whether any of them would make the session the holder. */
  boolean mayGrant(SessionId session) {
    return !isEmpty() && attempts.stream().anyMatch(it -> it.write().after().isHeldBy(session));
  }

  boolean contain(Asked asked) {
    return attempts.stream().anyMatch(it -> it.asked().contains(asked));
  }

  /** The write that this record proves to have taken effect, if any. */
  Optional<PendingWrite> confirmedBy(RecordState read) {
    return attempts.stream()
        .filter(it -> read.has(it.write().mark()).equals(Optional.of(true)))
        .findFirst();
  }

  /**
   * Drops the writes that can no longer take effect. Returns the requests that must not be retried:
   * their outcome is unknown, or an attempt beyond the last {@value #MAX} has applied them.
   */
  List<Asked> dropOutdated(KnownRecord read, SessionId session, boolean mayBeStale) {
    TreeMap<Long, Asked> settled = new TreeMap<>();
    for (PendingWrite write : List.copyOf(attempts)) {
      if (write.baseVersion() != read.version()) {
        attempts.remove(write);
        boolean unknown = mayBeStale || read.state().has(write.write().mark()).isEmpty();
        write.asked().stream()
            .filter(it -> unknown || read.state().hasAnswer(session, it.sequence()))
            .forEach(it -> settled.put(it.sequence(), it));
      }
    }
    return List.copyOf(settled.values());
  }

  void checkInvariants() {
    for (PendingWrite write : attempts) {
      check(
          write.baseVersion() == attempts.getFirst().baseVersion(),
          "at most one attempt can succeed");
    }
  }
}

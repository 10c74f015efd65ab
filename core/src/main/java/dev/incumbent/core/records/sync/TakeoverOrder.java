package dev.incumbent.core.records.sync;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.session.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides whose turn it is to take an election that is vacant or whose holder has been silent too
 * long: first the named successor, then the queue in order.
 *
 * <p>The first candidate has an exclusive turn of a few polls. All others share a second turn, in
 * order, so any number of dead waiters costs less than two turns (L-4). The candidate that takes
 * the election drops those ahead of it, and the live ones rejoin at the end.
 *
 * <p>An {@code onlyIfVacant} candidate also waits for these turns.
 *
 * @param ahead the sessions whose turn comes before this client's
 * @param atNanos when this client's turn starts; empty while the election is held
 * @param patienceNanos how long to wait for those ahead
 */
record TakeoverOrder(List<SessionId> ahead, OptionalLong atNanos, long patienceNanos) {
  private static final int POLLS = 3;
  private static final long MIN_NANOS = 100_000_000;

  static TakeoverOrder of(
      ObservedDeadlines deadlines,
      RecordState state,
      LocalSession session,
      long pollNanos,
      long guardNanos) {
    SessionId own = session.id();
    Optional<SessionId> holder = state.lease().map(RecordState.Lease::session);
    List<SessionId> others = new ArrayList<>(state.turns());
    holder.filter(it -> !it.equals(own)).ifPresent(others::remove);
    int place = others.indexOf(own);
    others.remove(own);
    List<SessionId> ahead = place < 0 ? others : others.subList(0, place);
    long turn = turnNanos(session, pollNanos);
    long patience = ahead.isEmpty() ? 0 : turn + turn * (ahead.size() - 1) / others.size();
    OptionalLong open = deadlines.openSince(state, own);
    OptionalLong at =
        open.isEmpty()
            ? open
            : OptionalLong.of(
                open.getAsLong() + Math.max(0, guardNanos - open.getAsLong()) + patience);
    return new TakeoverOrder(ahead, at, patience);
  }

  /** The length of a turn: enough for a live waiter to read the record and write it. */
  static long turnNanos(LocalSession session, long pollNanos) {
    return Math.min(Math.max(POLLS * pollNanos, MIN_NANOS), session.ttlMillis() * 1_000_000 / 4);
  }

  boolean hasCome(long nanos) {
    return atNanos.isPresent() && atNanos.getAsLong() - nanos <= 0;
  }

  /** The commands that drop the sessions whose turn has passed, in the record's next term. */
  List<Command> passesOver(long term) {
    List<Command> ends = new ArrayList<>();
    ahead.forEach(session -> ends.add(new Command.ExpireSession(session, term)));
    return ends;
  }
}

package dev.incumbent.core.machine;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.internal.LockNames;
import java.util.List;
import java.util.Optional;

/**
 * Defines the records that a grant may replace without reading them. A <i>plain</i> record is
 * vacant, and has nothing that a later holder, a waiter or an operator needs, except its last
 * token. The release that leaves one stores the {@link #marker} as its version.
 *
 * <p>Every other write adds a random step to the version, and so removes the marker. That includes
 * the writes of a release of Incumbent that knows no markers.
 *
 * <p>The marker is a stored format: whoever finds it discards the body. A version of Incumbent that
 * keeps more in a vacant record must not mark that record.
 */
public final class PlainRecords {
  /** The largest marker. A record starts with a positive version, so it is not marked by chance. */
  public static final long MARKER_BASE = -(1L << 62);

  public static final long MARKER_MODULUS = 1L << 62;

  /**
   * The modulus divided by the golden ratio, which scatters the markers of close tokens. If they
   * were adjacent, the random steps after one marker could hit an earlier one. A client that still
   * knew that version would then overwrite a lease.
   */
  public static final long MARKER_FACTOR = 0x278DDE6E5FD29F05L;

  /**
   * A plain record has had fewer than this many writes for each token. That bounds its index
   * without a read, and still fits in a {@code long}.
   */
  private static final long WRITES_A_TOKEN = 512;

  /** A hold from this length on stays in the history, where monitoring finds the longest. */
  private static final long LONG_HOLD_MILLIS = 100;

  private PlainRecords() {}

  /** The version of a plain record with this last token. No two tokens have the same. */
  public static long marker(long token) {
    return MARKER_BASE - Math.floorMod(token * MARKER_FACTOR, MARKER_MODULUS);
  }

  /**
   * Returns a state that stands for every plain record up to this token, and for a missing one. Its
   * index is above theirs, so no reader takes its successor for a rollback.
   */
  public static RecordState upTo(ElectionName name, long token) {
    long index = indexBound(token);
    StateTables.Totals totals = StateTables.Totals.ZERO.withLastToken(token);
    return new RecordState(
        name,
        new CoordinatorState(RecordMachine.CONFIG, index, index, totals, StateTables.empty()),
        new RecordState.Extras(Optional.empty(), List.of(), List.of(), index));
  }

  private static long indexBound(long token) {
    return (token + 1) * WRITES_A_TOKEN;
  }

  public static boolean isPlain(RecordState record) {
    return record.index() < indexBound(record.lastToken())
        && record.election().filter(PlainRecords::isPlain).isPresent();
  }

  private static boolean isPlain(ElectionRecord election) {
    return election.holder().isEmpty()
        && election.queue().isEmpty()
        && election.predecessors().equals(Predecessors.NONE)
        && election.conditions().equals(ElectionConditions.NONE)
        && election.history().stream().allMatch(PlainRecords::isRoutine);
  }

  private static boolean isRoutine(ElectionView.Past end) {
    return end.reason() == EndReason.RESIGNED
        && RecordState.isLock(end.candidate())
        && end.endedAtMillis() - end.grantedAtMillis() < LONG_HOLD_MILLIS
        && LockNames.isRoutineNote(end.detail());
  }
}

package dev.incumbent.core.records.step;

import dev.incumbent.core.machine.PlainRecords;
import dev.incumbent.core.machine.RecordState;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.internal.LockNames;
import java.util.Optional;

/**
 * Guesses the token with which a key of a wide group is granted without a read ({@link
 * PlainRecords}), and decides whether that is worth trying.
 *
 * <p>No guarantee depends on the guess. The store accepts such a grant only if the record is
 * missing, or is marked and has a smaller token (S-1). Otherwise the grant <i>misses</i>, and the
 * record is read as usual.
 */
public final class UnreadGrants {
  /**
   * A larger token does not spread to other keys. If the store loses a key's jump to the guess, its
   * fence is ahead by that much, and a holder can raise the floor by only 2^32 (S-1).
   */
  private static final long MAX_FOLLOWED_TOKEN = 1L << 31;

  /** While every attempt misses, one in 2 to this power is still made. */
  private static final int MAX_MISSES = 6;

  /** Whether the store follows {@link WriteHints#unread}. Set before the first event. */
  private boolean isEnabled;

  /** The largest token that was followed in any wide group. */
  private long lastToken;

  /** By how many the recent misses outnumber the successes, from 0 to {@link #MAX_MISSES}. */
  private int misses;

  /** How many more grants read first, because a miss costs a round trip more than that. */
  private int readsLeft;

  public void enable() {
    isEnabled = true;
  }

  public boolean appliesTo(ElectionName name) {
    return isEnabled && LockNames.isWide(name);
  }

  /**
   * Whether the write between these states stores the marker. Only the end of a lease does, so that
   * no token is marked twice, and the versions of a record stay distinct. After a rollback, two
   * plain records can share a token and so a version. A write may replace either, as an unread
   * grant may.
   */
  public boolean marks(RecordState before, RecordState after) {
    return before.lease().isPresent() && PlainRecords.isPlain(after) && appliesTo(after.name());
  }

  /**
   * Returns the state to which the next grant is applied; empty if it should read first.
   *
   * @param floor the largest token that this client has seen in that election
   */
  public Optional<RecordState> guess(ElectionName name, long floor) {
    if (readsLeft > 0) {
      readsLeft--;
      return Optional.empty();
    }
    return Optional.of(PlainRecords.upTo(name, Math.max(lastToken, floor)));
  }

  public void succeeded() {
    misses = Math.max(0, misses - 1);
  }

  public void missed() {
    readsLeft = (1 << misses) - 1;
    misses = Math.min(misses + 1, MAX_MISSES);
  }

  /**
   * Follows a record that was read, or leaves the cache. Until then a key has its own floor, so the
   * guess grows much more slowly than the number of calls.
   */
  public void follow(RecordState state) {
    long token = state.lastToken();
    if (token > lastToken && token <= MAX_FOLLOWED_TOKEN && appliesTo(state.name())) {
      lastToken = token;
    }
  }
}

package dev.incumbent.election;

import dev.incumbent.codec.Bytes;
import dev.incumbent.fencing.FencingToken;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Reads, observes and administers elections.
 *
 * <p>Errors: a future fails with an {@code IncumbentException}, whose code indicates whether the
 * change may have been applied.
 *
 * <p>Thread-safe. Futures complete on one of the client's threads.
 */
public interface Elections {
  /** Reads one election. The value is empty if the election has never had a candidate. */
  CompletableFuture<Read<Optional<Listed>>> find(ElectionName election, Freshness freshness);

  /**
   * Reads a page of elections, in order of name.
   *
   * <p>Of a wide lock group, it returns only the first election and those that are held, unless the
   * prefix starts with {@code GROUP/lock/0}. An entry that cannot be read does not fail the call,
   * and is in {@link Page#unreadable}.
   *
   * @param after the last name of the previous page; empty for the first page
   * @param limit 1 to 1,000
   */
  CompletableFuture<Read<Page>> list(String prefix, String after, int limit, Freshness freshness);

  /**
   * Observes the listed elections, or all elections if the list is empty, until the observation is
   * closed. The elections of a wide lock group are observed only if they are listed.
   */
  Observation observe(List<ElectionName> elections, ElectionObserver observer);

  /**
   * Asks the current leader to hand over to the named candidate.
   *
   * @return the token of the leadership that was asked. The handover is complete when that
   *     leadership has ended
   */
  CompletableFuture<FencingToken> requestHandover(ElectionName election, CandidateName to);

  /**
   * Revokes the leadership with the given token. Its holder is asked to stop. The leadership ends
   * when the holder releases it, or after one TTL if it does not answer. An {@link
   * Revocation#ON_SUSPICION} leadership ends immediately.
   *
   * @return a future that completes when the revocation is recorded. The revocation is complete
   *     when that leadership has ended
   */
  CompletableFuture<Void> revoke(ElectionName election, FencingToken token);

  /**
   * Applies an operator action to an election.
   *
   * @return a future that completes when the action is logged and applied. It fails with {@code
   *     NOT_FOUND} if the election, or the target of the action, does not exist
   */
  CompletableFuture<Void> operate(ElectionName election, OperatorAct act);

  /**
   * Permanently removes an election that has no candidates. Its history and its predecessors are
   * discarded, and it no longer appears in listings. By calling this, you assert that none of its
   * former leaders can still write.
   *
   * <p>The name can be reused, but its tokens are never granted again (S-1). Keys that its leaders
   * wrote are kept. Observers receive no event for the removal.
   *
   * <p>On a compare-and-set store, the call first checks whether the waiting candidates, and a
   * leader that has missed a renewal, are alive. That can take as long as their TTLs, so use a
   * client with a long enough timeout. A small record remains as the election's token floor.
   *
   * @return a future that completes when the election is removed. It fails with {@code REJECTED}
   *     while the election has a candidate, a leader or a running lock delay, and with {@code
   *     NOT_FOUND} if it does not exist
   */
  CompletableFuture<Void> remove(ElectionName election);

  /**
   * Records that a leader has completed a run of periodic work. {@link ElectionView#lastRun} then
   * shows when that run started. A run that started earlier than the recorded one changes nothing.
   *
   * @param leadership the leadership that completed the run; a stale one is rejected
   * @param began when the run started, by this machine's wall clock; used only for display and for
   *     scheduling
   * @return a future that completes when the run is recorded. It fails with {@code LEADERSHIP_LOST}
   *     if the leadership has ended
   */
  CompletableFuture<Void> recordRun(Leadership leadership, Instant began);

  /**
   * Lists the elections that need an operator's attention, in order of name: those that are paused,
   * whose last promotion failed, or whose next grant is delayed. On a compare-and-set store, it
   * examines only the first 1,000 elections.
   *
   * @param limit 1 to 1,000
   */
  CompletableFuture<Read<Page>> notable(int limit, Freshness freshness);

  /** Returns the entire replicated state as the contents of a backup file. */
  CompletableFuture<Bytes> backup();

  /**
   * An election together with the state of its lease.
   *
   * @param leaseLeftMillis the time until the leader's lease expires; −1 if there is no leader, or
   *     if the queried node does not know
   * @param renewalAgeMillis on a compare-and-set store, the time since the leader's last renewal.
   *     It is advisory: unless this client has seen the leader renew, it compares the wall clocks
   *     of two machines. Empty if there is no leader, if its record has no timestamp, and in the
   *     built-in cluster, which expires a dead leader's lease itself
   * @param stalled on a compare-and-set store, whether dead processes appear to block the election:
   *     the leader or a lock delay is overdue, or no waiting candidate has taken the vacant
   *     election. A live candidate that keeps waiting will unblock it. Advisory, and never true
   *     while the election is paused
   */
  record Listed(
      ElectionView view, long leaseLeftMillis, OptionalLong renewalAgeMillis, boolean stalled) {
    /** Creates an entry without information about renewals. */
    public Listed(ElectionView view, long leaseLeftMillis) {
      this(view, leaseLeftMillis, OptionalLong.empty(), false);
    }

    /**
     * Returns whether the leader's last renewal is older than its TTL, which means that it is dead
     * or cut off.
     */
    public boolean isOverdue() {
      return view.holder().filter(it -> renewalAgeMillis.orElse(0) > it.ttlMillis()).isPresent();
    }
  }

  /**
   * One page of a listing.
   *
   * @param unreadable the store's entries in this page's range that are damaged, foreign or denied
   *     to this client, each with its cause, in order of name. Such an election may have a leader
   */
  record Page(List<Listed> elections, boolean more, Map<ElectionName, String> unreadable) {
    /** Creates a page without unreadable entries. */
    public Page(List<Listed> elections, boolean more) {
      this(elections, more, new TreeMap<>());
    }

    public Page {
      elections = List.copyOf(elections);
      unreadable = Collections.unmodifiableMap(new TreeMap<>(unreadable));
    }
  }
}

package dev.incumbent.election;

import dev.incumbent.codec.Bytes;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.FencingToken;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Reads of elections, their observation, and what an operator may ask for.
 *
 * <p>Errors: each future completes exceptionally with an {@code IncumbentException}, whose code
 * tells what the caller then knows. Threads: safe for use by any thread; futures complete on a
 * thread of the client's.
 */
public interface Elections {
  /** One election as it is; empty if nobody ever stood in it. */
  CompletableFuture<Read<Optional<Listed>>> find(ElectionName election, Freshness freshness);

  /**
   * A page of elections in order of name.
   *
   * @param after the last name of the page before, empty for the first
   * @param limit 1 to 1,000
   */
  CompletableFuture<Read<Page>> list(String prefix, String after, int limit, Freshness freshness);

  /** Observes the listed elections, or all if none is listed, until closed. */
  Observation observe(List<ElectionName> elections, ElectionObserver observer);

  /**
   * Asks the holder to hand over to the candidate of that name.
   *
   * @return the token of the leadership that was asked; it has happened when that leadership has
   *     ended
   */
  CompletableFuture<FencingToken> requestHandover(ElectionName election, CandidateName to);

  /**
   * Revokes one leadership; the holder is told to stop.
   *
   * @return when it was noted; it has happened when that leadership has ended
   */
  CompletableFuture<Void> revoke(ElectionName election, FencingToken token);

  /**
   * An operator's act.
   *
   * @return when it was logged and applied; with {@code NOT_FOUND} if there is no such election, or
   *     nothing in it that the act is about
   */
  default CompletableFuture<Void> operate(ElectionName election, OperatorAct act) {
    return CompletableFuture.failedFuture(
        Failure.rejected(
                "operator's act",
                act.getClass().getSimpleName(),
                "none: this coordinator keeps no log of them")
            .toException());
  }

  /**
   * Removes an election in which nobody stands, for good: its history, and whose work may still be
   * writing, are forgotten, and lists show it no more. So whoever asks for it states that none of
   * its former leaders writes any more. The name is free; no token of it is ever granted again
   * (S-1). Keys that its leaders wrote stay. Observers are not told of it one by one.
   *
   * <p>Over a store, the call first finds out whether waiters, and a holder that has missed a
   * renewal, are alive. That can take their TTLs, so use a client whose timeout allows for it. A
   * small record remains as the election's token floor.
   *
   * @return when it is removed; with {@code REJECTED} while anybody stands in it or leads it, or
   *     its lock delay runs, and {@code NOT_FOUND} if there is no such election
   */
  default CompletableFuture<Void> remove(ElectionName election) {
    return CompletableFuture.failedFuture(
        Failure.rejected(
                "removal of election", election.value(), "none: this coordinator keeps all")
            .toException());
  }

  /**
   * Records that a leader has completed a run of its work, for those that run once in a period:
   * {@link ElectionView#lastRun} tells when the last one began. One that began earlier than what is
   * recorded changes nothing.
   *
   * @param leadership which completed it, and is current: a stale one is refused
   * @param began when the run began, by this machine's wall clock; for people and this purpose only
   * @return when it is recorded; with {@code LEADERSHIP_LOST} if the leadership has ended, and
   *     {@code REJECTED} where candidates of an earlier version stand that could not read it
   */
  default CompletableFuture<Void> recordRun(Leadership leadership, Instant began) {
    return CompletableFuture.failedFuture(
        Failure.rejected("completed run", began.toString(), "none: this coordinator keeps none")
            .toException());
  }

  /**
   * Elections of which an operator should know something, in order of name: paused ones, those
   * whose last promotion failed, those whose next grant waits.
   *
   * @param limit 1 to 1,000
   */
  default CompletableFuture<Read<Page>> notable(int limit, Freshness freshness) {
    return CompletableFuture.completedFuture(
        new Read<>(new Page(List.of(), false), 0, false, OptionalLong.empty()));
  }

  /** The whole replicated state, as a backup file's bytes. */
  CompletableFuture<Bytes> backup();

  /**
   * An election and what the leader counts of its lease.
   *
   * @param leaseLeftMillis the time left to the holder's lease; −1 if there is no holder, or the
   *     node asked does not know
   * @param renewalAgeMillis over a store, the time since the holder's last renewal. It is advisory:
   *     unless this client has seen the holder renew, it compares the wall clocks of two machines.
   *     Empty without a holder, for a holder of an earlier version, and in the built-in cluster,
   *     which ends a dead holder's lease itself
   * @param stalled over a store, whether dead processes seem to block the election, so that a
   *     candidate that keeps waiting will unblock it: the holder or a lock delay is overdue, or no
   *     waiter has taken the vacant election. Advisory, and never true while it is paused
   */
  record Listed(
      ElectionView view, long leaseLeftMillis, OptionalLong renewalAgeMillis, boolean stalled) {
    /** An election about whose renewals nothing is known. */
    public Listed(ElectionView view, long leaseLeftMillis) {
      this(view, leaseLeftMillis, OptionalLong.empty(), false);
    }

    /** Whether the holder's last renewal is older than its TTL, so that it is probably dead. */
    public boolean isOverdue() {
      return view.holder().filter(it -> renewalAgeMillis.orElse(0) > it.ttlMillis()).isPresent();
    }
  }

  /** A page of a listing. */
  record Page(List<Listed> elections, boolean more) {
    public Page {
      elections = List.copyOf(elections);
    }
  }
}

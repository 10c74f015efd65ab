package dev.incumbent.store;

import dev.incumbent.election.BackendReport;
import dev.incumbent.election.ElectionName;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A storage with one record an election, changed only by compare-and-set: all that the shared
 * protocol needs of a database to hold elections in it.
 *
 * <p>What an adapter promises: {@link #read} and {@link #compareAndSet} are linearizable for each
 * election, a write that was answered is as durable as the storage makes it, and the record's
 * {@code version} and {@code body} are kept exactly. No clock decides what it answers, though its
 * own waits have time-outs. It tries nothing again: a second try of a write that was done finds its
 * record, and would call it refused.
 *
 * <p>NOT promised: that a record is still there. A deleted or restored one is found out by the
 * protocol as far as its fences and its observers remember it (S-1).
 *
 * <p>Threads: called by several threads at once, each of which it may block. A call is given up
 * after {@code StoreCoordinators.callTimeout}, and not interrupted: it keeps its thread, and its
 * write may still be done. So the storage's own timeouts belong below that. A storage that answers
 * later ({@link #sightLater}, {@link #compareAndSetLater}) blocks none.
 *
 * <p>Errors: {@link dev.incumbent.error.UnavailableException} if surely nothing took effect, {@link
 * dev.incumbent.error.OutcomeUnknownException} if a write may have; {@link
 * dev.incumbent.error.LeadershipLostException} if what was read and written here so far is not what
 * others read and write any more: who leads by it is told to stop at once. Any other exception is
 * taken as an unknown outcome. When in doubt it is unknown: the protocol finds its own write by a
 * mark in the record. Two kinds of {@code UnavailableException} say more: {@link
 * dev.incumbent.error.StoreDeniedException} for a rejected login or a missing privilege, and {@link
 * dev.incumbent.error.StoreThrottledException} for a request to wait.
 *
 * <p>How to write one, with a class to begin from: {@code docs/internals/adapters.md}. What it must
 * pass: the {@code LeaseStoreKit}.
 */
public interface LeaseStore extends AutoCloseable {
  /**
   * What the storage can do, as data; the same for as long as the store is open. Asked before
   * anything is contacted.
   */
  StoreCapabilities capabilities();

  /**
   * Names what the tokens of this store belong to, for the fences: the same for every client of the
   * same records, and another for every other store. Random, made by whichever client comes first,
   * in one atomic step, as durably as a record, and kept beside the records, so that a backup has
   * both.
   *
   * <p>Asked whenever the client connects, before any record is used; it may contact the storage,
   * and fails as a read does. A store that has answered once keeps to it: if the place has another
   * id later, or none, {@link #read} and {@link #compareAndSet} throw {@link
   * dev.incumbent.error.LeadershipLostException}.
   */
  String clusterId();

  /**
   * Logs in and reports whether the storage's settings keep acknowledged writes, for {@code
   * incumbent doctor}. Fails as a read does. By default the settings are reported as unknown.
   */
  default BackendReport inspect() {
    var unused = clusterId();
    return BackendReport.unknown("");
  }

  /**
   * The record as it is now: no older than any write, of any client, that was answered before the
   * call; older only if {@link StoreCapabilities#staleReads} says so. It is as durable as a write
   * that was answered: a client whose own write was given up leads if it finds it here.
   */
  Optional<StoredRecord> read(ElectionName election);

  /**
   * The same, with the server that answered, in the same step. A storage that can fail over to a
   * replica which lags tells it: what others wrote last may be gone then, though nothing in the
   * record shows that.
   */
  default Sighting sight(ElectionName election) {
    return new Sighting(read(election), Optional.empty());
  }

  /**
   * Sets the record to {@code next} if its version is {@code ifVersion} now, in one atomic step.
   *
   * <p>A storage that compares only revisions of its own reads the record first, and writes on
   * condition of the revision that it read then. One that was kept from an earlier call may belong
   * to a record that was deleted and made anew since.
   *
   * @param ifVersion the version it must have; 0 if there must be none
   * @return whether it was set; false: nothing changed
   */
  boolean compareAndSet(ElectionName election, long ifVersion, StoredRecord next);

  /**
   * The same, if it is that server which answers.
   *
   * @param server as {@link #sight} told it; empty for any
   * @return whether it was set; false: nothing changed
   */
  default boolean compareAndSet(
      ElectionName election, long ifVersion, StoredRecord next, Optional<String> server) {
    return compareAndSet(election, ifVersion, next);
  }

  /**
   * {@link #sight}, for a storage whose client needs no thread for a call under way: it may return
   * before the answer is there. What fails is thrown, or completes the stage.
   */
  default CompletionStage<Sighting> sightLater(ElectionName election) {
    return CompletableFuture.completedStage(sight(election));
  }

  /** {@link #compareAndSet}, likewise. */
  default CompletionStage<Boolean> compareAndSetLater(
      ElectionName election, long ifVersion, StoredRecord next, Optional<String> server) {
    return CompletableFuture.completedStage(compareAndSet(election, ifVersion, next, server));
  }

  /**
   * A page of elections that have a record, in order of name: of its characters or of its bytes in
   * UTF-8, but one order for all pages.
   *
   * @param prefix what their names begin with, letter by letter: no pattern; empty for all
   * @param after the last name of the page before, or any other text; empty for the first
   * @param limit 1 to 1,000
   */
  List<ElectionName> list(String prefix, String after, int limit);

  /**
   * Makes the cheapest request that shows that the storage can serve a read now, and fails as a
   * read does. A client that leads nothing calls it up to once per renewal. Override it if listing
   * is expensive, or needs a privilege that a candidate may lack.
   */
  default void ping() {
    List<ElectionName> unused = list("", "", 1);
  }

  /**
   * Calls {@code changed} soon after a record was changed by any client, on a thread of the
   * store's; at least once a change while {@link StoreCapabilities#pushes} holds and the connection
   * lives. A hint only: the protocol polls too. Called once, before any other call that contacts
   * the storage, and returns without waiting for it. Does nothing if the storage cannot.
   */
  void onChange(Consumer<ElectionName> changed);

  /** The locks that fast failover needs, if the store has them; the same object on each call. */
  default Optional<LivenessLocks> livenessLocks() {
    return Optional.empty();
  }

  /**
   * Frees what the store holds: connections and threads, too. Idempotent. Changes no record. Calls
   * may be under way; their threads were interrupted just before.
   */
  @Override
  void close();
}

package dev.incumbent.lab.simulation.renewals.port;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/** One process's client and private node, of any release. */
public interface Replica {
  /**
   * @param name the label of the client, and the name of its candidates
   * @param pushes whether the store claims to send notifications
   * @param watches whether notifications can carry the record, as on etcd
   * @param usesHints whether the store omits the notifications of quiet writes, as PostgreSQL does
   * @param polls whether a holder reads its quiescent records. The last release cannot
   * @param defaultThreshold from how many idle leaderships it shares, if it was not asked to. The
   *     last release shares from the first
   */
  record Settings(
      String name,
      long ttlMillis,
      long pollMillis,
      boolean pushes,
      boolean sharesRenewals,
      boolean watches,
      boolean usesHints,
      boolean polls,
      OptionalInt defaultThreshold) {}

  /** An election as a query shows it. Without a leader, {@code holder} is empty. */
  record Shown(
      String election,
      String holder,
      long token,
      long ttlMillis,
      OptionalLong renewalAgeMillis,
      boolean stalled) {}

  /** A query's answer. */
  record Result(List<Shown> elections, long index, boolean linearizable, OptionalLong ageMillis) {}

  /** How a call to the store fails. */
  enum CallFailure {
    NO_EFFECT,
    OUTCOME_UNKNOWN,
    DENIED
  }

  void start();

  /** Gives its later candidacies a preference with that interval. */
  void prefer(long intervalNanos);

  /** Campaigns until {@link #close}, or once if {@code onlyIfVacant}. */
  void campaign(String election, Mode mode, boolean onlyIfVacant);

  /** Closes that election's candidacy, and then campaigns again. */
  void resign(String election);

  void revoke(String election, long token);

  void confirmDead(String election, long token);

  void handOver(String election, String successor);

  /** Writes the record with an operator's action that affects no leadership. */
  void touch(String election);

  /** Queries one election, or lists all. The result is empty if the query fails. */
  void query(Optional<String> election, boolean stale, Consumer<Optional<Result>> callback);

  /** Observes all elections, and reports the name of each that it is told about. */
  void observe(Consumer<String> callback);

  void close();

  void onWakeUp();

  void onRead(long call, Optional<Row> row, String server);

  void onWritten(long call, boolean done);

  void onListed(long call, List<String> names);

  void onFailed(long call, CallFailure failure);

  void onChanged(String election);

  /** A notification that carries the record. Only a replica that watches the key gets one. */
  void onCarried(String election, Row row, String server);

  /** The subscription has started. */
  void onSubscribed();

  void onLockChanged(OptionalLong key, boolean borrowed);

  void onProbed(long call, Set<Long> held);
}

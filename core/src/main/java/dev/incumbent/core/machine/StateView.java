package dev.incumbent.core.machine;

import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.Delay;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;

/**
 * The replicated state at one log index. It is immutable, so reads, snapshots and the session host
 * can use it while further commands are applied.
 */
public interface StateView {
  /** The index of the last applied entry. */
  long index();

  /** The term of that entry. */
  long term();

  /**
   * The token counter: the largest token granted, or the raised floor. Every later token is larger.
   */
  long lastToken();

  int sessionCount();

  int electionCount();

  Optional<SessionView> session(SessionId session);

  /** A session without its candidacies. O(log n), because each renewal calls it. */
  Optional<SessionSummary> summary(SessionId session);

  /**
   * The stored reply to a session's operation, if it was applied and not yet acknowledged. Call
   * this before {@link #refuses}, which does not recognize retries.
   */
  Optional<OperationResult> answered(SessionId session, long sequence);

  /** All sessions in order of id. */
  Iterable<SessionView> sessions();

  Optional<ElectionView> election(ElectionName election);

  /**
   * Up to {@code limit} elections whose name has the prefix and is greater than {@code after}, by
   * name.
   */
  List<ElectionView> elections(String prefix, String after, int limit);

  /**
   * Up to {@code limit} elections that need an operator's attention, by name: those with a pause, a
   * failed last promotion, a running lock delay, or recent floor raises.
   */
  List<ElectionView> notable(int limit);

  Optional<Answer.Stored> value(String key);

  /**
   * Whether this leadership is current and {@code ON_SUSPICION}. O(log n), because each grant calls
   * it.
   */
  boolean isSuspectable(ElectionName election, FencingToken token);

  /** Whether another session leads the election. O(log n), because each campaign calls it. */
  boolean isHeldByAnother(ElectionName election, SessionId session);

  /** Whether the election has a waiting candidate. O(log n), because each release calls it. */
  boolean isWaitedFor(ElectionName election);

  /** The leaderships that are withdrawn and have not ended, in order of election. */
  Iterable<Withdrawn> withdrawn();

  /** The hold-off of a restored cluster, while it is running. */
  Optional<Delay.Running> holdOff();

  /** The delays that are running, in order. */
  List<Delay.Running> delays();

  /** Writes the whole state, in the format of {@link SnapshotCodec}. */
  void writeSnapshot(OutputStream out) throws IOException;

  /** Writes the whole state as a backup, which records its origin. */
  void writeBackup(Backup.Origin origin, OutputStream out) throws IOException;

  /**
   * Why the operation is invalid or exceeds a limit, if it does. Call this before logging it.
   * {@code apply} repeats the check, except that it raises the floor as far as the logged entry
   * requests.
   */
  Optional<Failure> refuses(SessionId session, Operation operation);

  /**
   * Why a new session cannot be opened: the session limit, or an invalid TTL or label. This does
   * not apply to an open session, whose retried open gets the same reply as the first.
   */
  Optional<Failure> refusesOpen(long ttlMillis, String client);

  /**
   * A session.
   *
   * @param presentTerm the newest term in which it opened or was logged as present
   * @param unacknowledged how many replies are kept for it
   */
  record SessionView(
      SessionId session,
      long ttlMillis,
      String client,
      long change,
      long presentTerm,
      int unacknowledged,
      List<ServerMessage.Held> held,
      List<ServerMessage.Queued> queued,
      List<Suspectable> suspectable) {
    public SessionView {
      held = List.copyOf(held);
      queued = List.copyOf(queued);
      suspectable = List.copyOf(suspectable);
    }
  }

  /**
   * A session without its candidacies.
   *
   * @param presentTerm the newest term in which it opened or was logged as present
   * @param unacknowledged how many replies are kept for it
   */
  record SessionSummary(long ttlMillis, long change, long presentTerm, int unacknowledged) {}

  /**
   * A held leadership that ends when its session's attachments are all closed or, unless it is a
   * job's, when its session is silent: {@code ON_SUSPICION}.
   */
  record Suspectable(ElectionName election, FencingToken token) {}

  /**
   * A withdrawn leadership that has not ended: the next grant comes a full TTL after its
   * withdrawal.
   */
  record Withdrawn(
      ElectionName election,
      FencingToken token,
      SessionId session,
      EndReason reason,
      long withdrawnIndex,
      long ttlMillis) {}
}

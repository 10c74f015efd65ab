package dev.incumbent.core.session;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.FencingToken;
import java.util.Optional;
import java.util.function.Consumer;

/** The services that the client provides to a candidacy. */
interface CandidacyContext {
  ClientStep step();

  /** The session's lease, if it is currently valid. */
  Optional<RenewedLease> lease();

  /** The lease generation that a leadership granted now belongs to. */
  long generation();

  /** The cluster id, which is known before any grant. */
  String cluster();

  /** Submits a change, and retries it until it is answered. */
  PendingRequest submit(Operation operation, PendingRequest.Sink sink);

  /** Submits a user's change, subject to the configured timeout. */
  void submitForUser(Operation operation, PendingRequest.Sink sink);

  boolean withdraw(PendingRequest request);

  /** See {@link CandidacySet#isGranted}. */
  boolean isGranted(Operation.Campaign campaign);

  /** See {@link ClientReads#find}. */
  void find(ElectionName name, Consumer<ElectionName> found, Consumer<Failure> refused);

  /** Passes a completed update to the current candidacy of its election and candidate. */
  void updated(Operation.UpdateMetadata update);

  /** Requests the session's full state. */
  void resync();

  /** Routes events about this token of the candidacy's election to the candidacy. */
  void holds(long candidacy, FencingToken token);

  void holdsNoMore(ElectionName election, FencingToken token);

  /** Unblocks callers that wait for the candidacy to close. */
  void leaveReturns(long candidacy);

  /** Limits the wait for the candidacy to close to the call timeout, or to one TTL without one. */
  default void boundLeaving(long candidacy) {
    long most = step().settings().timeoutNanos().orElse(step().settings().ttlNanos());
    step()
        .timers()
        .setUnlessEarlier(timer(candidacy), step().nanos() + most, () -> leaveReturns(candidacy));
  }

  void finished(long candidacy);

  /** The timer that a candidacy shares with its leadership. */
  static ClientTimers.Key timer(long candidacy) {
    return new ClientTimers.Key(ClientTimers.Kind.CANDIDACY, candidacy);
  }
}

package dev.incumbent.core.session;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.session.ClientRequests.PendingRequest;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.FencingToken;
import java.util.Optional;
import java.util.function.Consumer;

/** What a candidacy has from the client around it. */
interface CandidacyContext {
  ClientStep step();

  /** The session's lease, which is valid now, if there is one. */
  Optional<RenewedLease> lease();

  /** The generation that a leadership granted now lives by. */
  long generation();

  /** The cluster's id, known before anything is granted. */
  String cluster();

  /** Asks for a change until it is answered. */
  PendingRequest submit(Operation operation, ClientRequests.Sink sink);

  /** Asks for a change on a user's behalf, within the configured timeout. */
  void submitForUser(Operation operation, ClientRequests.Sink sink);

  boolean withdraw(PendingRequest request);

  /** As {@link ClientReads#find} says. */
  void find(ElectionName name, Consumer<ElectionName> found, Consumer<Failure> refused);

  /** Asks to be told the session's whole state. */
  void resync();

  /** From now on events about this token of its election are the candidacy's. */
  void holds(long candidacy, FencingToken token);

  void holdsNoMore(ElectionName election, FencingToken token);

  /** Whoever waits for it to close waits no longer. */
  void leaveReturns(long candidacy);

  /** Whoever waits for it to close waits no longer than a call may take. */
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

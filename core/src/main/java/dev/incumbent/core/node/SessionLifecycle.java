package dev.incumbent.core.node;

import dev.incumbent.core.machine.StateView.SessionView;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.error.Failure;
import dev.incumbent.session.SessionId;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Attaches, opens and closes sessions at the leader.
 *
 * <pre>
 * session     event                                 next        sent
 * any         attach, known to the state            main        SessionState
 * any         attach, not known                     main        -
 * -           Open, refused by the state's bounds   -           OpenRefused
 * -           Open                                  opening     - (OpenSession)
 * opening     Open again                            opening     -
 * opening     quorum or leadership lost, queued     -           OpenRefused
 * opening     OpenSession applied, same term        open        Opened, after every event before it
 * opening     OpenSession applied as refused        -           OpenRefused
 * opening     the term ended                        -           - (the client opens again)
 * expiring    Open                                  expiring    -
 * open        Close                                 closing     - (CloseSession)
 * any         its end is applied                    -           SessionGone, after every event
 * </pre>
 *
 * <p>{@code SessionState} is sent without confirming leadership, so a deposed leader may send an
 * outdated state. This is harmless. Only acknowledgements move a client's deadline, and those are
 * confirmed. A candidacy that is missing from the state campaigns again, is rejected as a
 * duplicate, and rejoins. A leadership that is shown but has since ended is valid at most until
 * that deadline, which the new leader waits for (lease rules 2 and 5). A client that has processed
 * a later change than the state contains is not sent that state, because this proves that the
 * leader is out of date.
 */
final class SessionLifecycle {
  private record Opening(long renewal, long term) {}

  private final HostState state;
  private final HostActionList actions;
  private final Attachments attachments;
  private final ProposalQueue proposals;
  private final SessionLeases leases;
  private final TreeMap<SessionId, Opening> opening = new TreeMap<>();
  private final TreeSet<SessionId> closing = new TreeSet<>();

  SessionLifecycle(
      HostState state,
      HostActionList actions,
      Attachments attachments,
      ProposalQueue proposals,
      SessionLeases leases) {
    this.state = state;
    this.actions = actions;
    this.attachments = attachments;
    this.proposals = proposals;
    this.leases = leases;
  }

  void end() {
    opening.clear();
    closing.clear();
  }

  /** Handles a session's newest attachment at the leader. */
  void attached(ClientMessage.Attach attach, long stream) {
    Optional<SessionView> session = state.state().session(attach.session());
    if (session.isPresent() && session.get().change() < attach.processedChange()) {
      actions.warn(
          "session "
              + attach.session()
              + " has seen a later change than this Raft leader has: the leader's state is"
              + " out of date");
      return;
    }
    attachments.makeMain(attach.session());
    session.ifPresent(view ->
        actions.send(
            stream,
            new ServerMessage.SessionState(
                view.session(), view.change(), view.held(), view.queued())));
  }

  /** An open arrived at the leader, on the session's main attachment. */
  void open(ClientMessage.Open open, long stream) {
    SessionId session = open.session();
    if (opening.containsKey(session) || leases.isExpiring(session)) {
      return;
    }
    Optional<Failure> refused =
        state.state().summary(session).isPresent()
            ? Optional.empty()
            : state.state().refusesOpen(open.ttlMillis(), open.client());
    if (refused.isPresent()) {
      actions.send(stream, new ServerMessage.OpenRefused(session, refused.get()));
      return;
    }
    leases.openedAgain(session);
    opening.put(session, new Opening(open.renewal(), state.term()));
    proposals.propose(new Command.OpenSession(session, open.ttlMillis(), open.client()));
  }

  /** Rejects an open that was definitely not submitted. */
  void surelyNot(Command.OpenSession command, Failure failure) {
    if (opening.remove(command.session()) != null) {
      sendOnMain(command.session(), new ServerMessage.OpenRefused(command.session(), failure));
    }
  }

  /** A close arrived at the leader. */
  void close(SessionId session) {
    if (closing.add(session)) {
      proposals.propose(new Command.CloseSession(session));
    }
  }

  /** Starts the lease of a session that was opened while this node leads. */
  void opened(Command.OpenSession command) {
    SessionId session = command.session();
    state.state().summary(session).ifPresent(open -> leases.opened(session, open.ttlMillis()));
  }

  /**
   * Acknowledges an open once its entry, submitted after its arrival, was applied in the same term
   * (lease rule 1).
   */
  void confirmed(Command.OpenSession command, OperationResult result) {
    SessionId session = command.session();
    Opening open = opening.remove(session);
    if (open == null || !state.leads(open.term()) || leases.isExpiring(session)) {
      return;
    }
    if (result instanceof OperationResult.Failed failed) {
      sendOnMain(session, new ServerMessage.OpenRefused(session, failed.failure()));
      return;
    }
    state
        .state()
        .summary(session)
        .ifPresent(view ->
            sendOnMain(
                session,
                new ServerMessage.Opened(
                    session, open.renewal(), view.ttlMillis(), view.change())));
  }

  /** A close was applied, whether or not there was a session. */
  void closed(SessionId session) {
    closing.remove(session);
    if (state.state().summary(session).isEmpty()) {
      sendOnMain(session, new ServerMessage.SessionGone(session));
    }
  }

  private void sendOnMain(SessionId session, ServerMessage message) {
    attachments.mainStream(session).ifPresent(stream -> actions.send(stream, message));
  }
}

package dev.incumbent.core.node;

import dev.incumbent.core.machine.ApplyResult;
import dev.incumbent.core.machine.StateView;
import dev.incumbent.core.node.ProposalQueue.CommandKinds;
import dev.incumbent.core.node.ProposalQueue.ConfirmationWaiters;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.PeerMessage;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.election.EndReason;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.session.SessionId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

/**
 * Handles events from the log: the start and end of terms, and applied or failed entries.
 *
 * <p>The output for an applied entry is sent in the order that lease rule 5 requires: replies,
 * events, session ends, acknowledgements.
 */
final class LogEventHandler {
  private final HostRoles roles;

  LogEventHandler(HostRoles roles) {
    this.roles = roles;
  }

  /**
   * Starts a term as the leader, and resets all soft state. Every session gets a full TTL from this
   * moment (lease rule 2).
   */
  void ready(long term) {
    if (roles.hostState.leads()) {
      lost();
    }
    roles.hostState.ready(term);
    roles.leases.end();
    roles.silences.begin();
    for (StateView.SessionView one : roles.hostState.state().sessions()) {
      roles.leases.opened(one.session(), one.ttlMillis());
      roles.silences.open(one);
    }
    roles.withdrawals.begin();
    roles.delays.begin();
    roles.closings.begin();
    roles.actions.note("became the Raft leader in term " + term);
  }

  /**
   * Ends this node's term as the leader. Nothing from that term is acknowledged afterwards (lease
   * rule 1).
   */
  void lost() {
    roles.actions.note("stopped being the Raft leader of term " + roles.hostState.term());
    roles.hostState.deposed();
    refuseQueued(NodeReads.notLeader());
    roles.proposals.clear();
    roles.leases.end();
    roles.silences.end();
    roles.withdrawals.end();
    roles.delays.end();
    roles.sessions.end();
    roles.attachments.makeAllPassive();
    roles.forgetPeerReports();
  }

  /** Rejects the queued requests and fails the waiting reads, because no majority is responding. */
  void quorumLost() {
    refuseQueued(NodeReads.noQuorum());
  }

  private void refuseQueued(Failure why) {
    for (Command command : roles.proposals.withdraw()) {
      CommandKinds.sequenced(command).ifPresent(one -> roles.requests.surelyNot(one, why));
      CommandKinds.opening(command).ifPresent(one -> roles.sessions.surelyNot(one, why));
    }
    roles.reads.failWaiting(why);
  }

  void installed(StateView state) {
    if (roles.hostState.leads()) {
      lost();
    }
    roles.hostState.state(state);
    roles.attachments.forgetAllUnknown();
    roles.observers.installed();
    roles.stateAge.caughtUp();
  }

  void applied(ApplyResult applied, StateView state) {
    if (roles.hostState.leads() && applied.term() > roles.hostState.term()) {
      lost();
    }
    roles.hostState.state(state);
    Optional<ProposalQueue.InFlight> own =
        roles.proposals.take(ProposalQueue.EntryId.of(applied.entry()));
    answer(applied);
    if (roles.hostState.leads()) {
      for (ApplyResult.SessionChange emitted : applied.sessionEvents()) {
        deliver(emitted);
      }
      roles.delays.applied(applied);
      endAndOpen(applied);
    }
    for (SessionId ended : applied.endedSessions()) {
      forget(ended);
    }
    if (own.isPresent()
        && own.get().term() == applied.term()
        && roles.hostState.leads(applied.term())) {
      confirm(applied, own.get());
    }
    roles.observers.applied(applied.electionEvents());
    roles.stateAge.caughtUp();
  }

  private void answer(ApplyResult applied) {
    List<Command> commands = applied.entry().commands();
    for (int i = 0; i < commands.size(); i++) {
      OperationResult result = applied.results().get(i);
      Optional<Command.Sequenced> request = CommandKinds.sequenced(commands.get(i));
      if (request.isPresent()) {
        roles.requests.applied(request.get(), result);
      }
      if (roles.hostState.leads() && isStale(result)) {
        roles.ports.counters().add("writes.stale.refused", 1);
      }
    }
  }

  private static boolean isStale(OperationResult result) {
    return result instanceof OperationResult.Failed failed
        && failed.failure().code() == FailureCode.STALE_TOKEN;
  }

  private void deliver(ApplyResult.SessionChange emitted) {
    OptionalLong stream = roles.attachments.mainStream(emitted.session());
    stream.ifPresent(id ->
        roles.actions.send(
            id, new ServerMessage.Event(emitted.session(), emitted.change(), emitted.event())));
    roles.withdrawals.applied(emitted);
    roles.silences.applied(emitted);
    if (emitted.event() instanceof SessionEvent.Granted) {
      roles.ports.counters().add("grants", 1);
      roles.closings.review(emitted.session());
    } else if (emitted.event() instanceof SessionEvent.Ended ended) {
      roles.ports.counters().add("ends." + name(ended.reason()), 1);
      roles.closings.leadershipEnded(ended.token());
    }
  }

  private static String name(EndReason reason) {
    return reason.name().toLowerCase(Locale.ROOT).replace('_', '.');
  }

  private void endAndOpen(ApplyResult applied) {
    TreeSet<SessionId> gone = new TreeSet<>(applied.endedSessions());
    for (SessionId ended : gone) {
      roles.leases.ended(ended);
      roles.silences.ended(ended);
    }
    for (Command command : applied.entry().commands()) {
      Optional<Command.OpenSession> open = CommandKinds.opening(command);
      if (open.isPresent()) {
        opened(open.get());
      }
      Optional<Command.CloseSession> close = CommandKinds.closing(command);
      if (close.isPresent()) {
        gone.add(close.get().session());
      }
    }
    for (SessionId session : gone) {
      roles.sessions.closed(session);
    }
  }

  private void opened(Command.OpenSession command) {
    roles.sessions.opened(command);
    if (roles.hostState.state().summary(command.session()).isPresent()) {
      roles.silences.opened(command.session());
    }
  }

  private void forget(SessionId session) {
    roles.attachments.forgetIfUnknown(session);
    roles.closings.sessionEnded(session);
  }

  /**
   * Confirms the waiters of an entry that this node submitted and applied as the leader of one term
   * (lease rule 1).
   */
  private void confirm(ApplyResult applied, ProposalQueue.InFlight entry) {
    for (int i = 0; i < entry.commands().size(); i++) {
      Optional<Command.OpenSession> open = CommandKinds.opening(entry.commands().get(i));
      if (open.isPresent()) {
        roles.sessions.confirmed(open.get(), applied.results().get(i));
      }
    }
    for (ConfirmationWaiters.Renewal renewal : entry.waiters().renewals()) {
      acknowledge(renewal);
    }
    for (StreamKey read : entry.waiters().reads()) {
      roles.reads.confirmed(read);
    }
    for (Map.Entry<String, Long> probe : entry.waiters().probes().entrySet()) {
      roles.actions.sendPeer(
          probe.getKey(),
          new PeerMessage.Confirmed(probe.getValue(), entry.term(), applied.index()));
    }
    roles.stateAge.confirmedMyself(entry.submittedNanos());
  }

  private void acknowledge(ConfirmationWaiters.Renewal renewal) {
    OptionalLong stream = roles.attachments.mainStream(renewal.session());
    roles
        .leases
        .confirmed(renewal)
        .ifPresent(message -> stream.ifPresent(id -> roles.actions.send(id, message)));
  }

  void failed(HostEvent.SubmitFailed failed) {
    Optional<ProposalQueue.InFlight> own =
        roles.proposals.take(new ProposalQueue.EntryId(failed.randomHigh(), failed.randomLow()));
    if (own.isEmpty()) {
      return;
    }
    boolean current = roles.hostState.leads(own.get().term());
    List<Command.Sequenced> requests =
        own.get().commands().stream().flatMap(one -> CommandKinds.sequenced(one).stream()).toList();
    if (failed.surelyNot()) {
      requests.forEach(one -> roles.requests.surelyNot(one, whyNot(current)));
    } else {
      requests.forEach(roles.requests::unknown);
    }
    if (current) {
      roles.proposals.pause();
      roles.proposals.waiters().addEarlier(own.get().waiters());
      own.get().commands().forEach(this::proposeAgain);
    }
  }

  private Failure whyNot(boolean current) {
    if (!roles.hostState.quorum()) {
      return NodeReads.noQuorum();
    }
    return current
        ? Failure.of(FailureCode.UNAVAILABLE, "the Raft log is not accepting entries at the moment")
        : NodeReads.notLeader();
  }

  /**
   * Retries the leader's own commands until they are applied. Clients resend their own requests.
   */
  private void proposeAgain(Command command) {
    Optional<Command.EndLeadership> ending = CommandKinds.ending(command);
    if (ending.filter(one -> one.reason() == EndReason.CRASHED).isPresent()) {
      roles.closings.failed(ending.get());
    } else if (ending.filter(one -> one.reason() == EndReason.SILENT).isPresent()) {
      roles.silences.failed(ending.get());
    } else if (!CommandKinds.isNoop(command) && CommandKinds.sequenced(command).isEmpty()) {
      roles.proposals.propose(command);
    }
  }
}

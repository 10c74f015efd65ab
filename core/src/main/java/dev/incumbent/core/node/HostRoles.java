package dev.incumbent.core.node;

import dev.incumbent.core.machine.StateView;
import dev.incumbent.core.node.HostConfig.HostPorts;
import dev.incumbent.core.protocol.PeerMessage.Attachment;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Wires the roles of one session host together, and handles what affects several of them. */
final class HostRoles {
  final HostPorts ports;
  final HostState hostState;
  final HostActionList actions = new HostActionList();
  final ClientStreamTable streams;
  final Attachments attachments;
  final PeerLiveness liveness;
  final StateAge stateAge;
  final ProposalQueue proposals;
  final SessionLeases leases;
  final WithdrawalTimers withdrawals;
  final DelayTimers delays;
  final ClosedSessionDetector closings;
  final SilentSessionDetector silences;
  final SessionLifecycle sessions;
  final RequestTable requests;
  final PeerReports peers;
  final BackupStreams backups;
  final NodeReads reads;
  final SubscriptionTable observers;
  private final NextWakeUp wake;

  HostRoles(HostConfig config, HostPorts ports, StateView state) {
    this.ports = ports;
    hostState = new HostState(config, state);
    streams = new ClientStreamTable(hostState, actions);
    attachments = new Attachments(hostState);
    liveness = new PeerLiveness(hostState);
    stateAge = new StateAge(hostState);
    proposals = new ProposalQueue(hostState, ports, actions);
    leases = new SessionLeases(hostState, ports, proposals);
    withdrawals = new WithdrawalTimers(hostState, proposals);
    delays = new DelayTimers(hostState, proposals);
    closings = new ClosedSessionDetector(hostState, ports, proposals, attachments, liveness);
    silences =
        new SilentSessionDetector(hostState, ports, actions, proposals, attachments, liveness);
    sessions = new SessionLifecycle(hostState, actions, attachments, proposals, leases);
    requests = new RequestTable(hostState, actions, attachments, proposals);
    peers = new PeerReports(hostState, actions, attachments, liveness, stateAge);
    backups = new BackupStreams(hostState, ports, actions, streams);
    QueryAnswers answers = new QueryAnswers(hostState, ports, leases, withdrawals, stateAge);
    reads = new NodeReads(hostState, actions, proposals, answers, backups);
    observers = new SubscriptionTable(hostState, ports, actions, streams);
    wake = new NextWakeUp(hostState, actions);
  }

  /** Removes a stream and everything that depends on it. */
  void streamGone(long id, boolean byClient) {
    Optional<SessionId> session = streams.gone(id).flatMap(ClientStreamTable.Stream::session);
    session
        .flatMap(carried -> attachments.streamGone(carried, id, byClient))
        .ifPresent(this::attachmentGone);
    reads.streamGone(id);
    backups.streamGone(id);
    observers.streamGone(id);
  }

  private void attachmentGone(Attachment attachment) {
    requests.forget(attachment.session());
    if (attachment.closed()) {
      peers.changed(attachment);
      closings.review(attachment.session());
    }
  }

  /**
   * Discards the peers' reports, which only a leader receives. Each new leader gets full reports.
   */
  void forgetPeerReports() {
    liveness.forget();
    closings.forgetAll();
  }

  void woken() {
    wake.woken();
    if (hostState.leads()) {
      silences.woken();
    }
  }

  /** Runs after each event: handles the timers that are due, then submits the queued commands. */
  void settle() {
    if (hostState.leads()) {
      leases.expireDue();
      withdrawals.endDue();
      delays.endDue();
      closings.reviewIfHearingChanged();
    }
    streams.sendLeaderChange();
    peers.settle();
    observers.settle();
    backups.settle();
    proposals.flush();
    ports.counters().set("sessions", hostState.state().sessionCount());
    ports.counters().set("streams", streams.count());
    ports.counters().set("grants.held.off.millis", delays.holdOffLeftMillis());
    ports.counters().set("tokens.left", FencingToken.left(hostState.state().lastToken()));
    wake.at(times());
  }

  private List<OptionalLong> times() {
    return hostState.leads()
        ? List.of(
            peers.next(),
            observers.next(),
            backups.next(),
            proposals.next(),
            leases.next(),
            withdrawals.next(),
            delays.next(),
            liveness.next(),
            silences.next())
        : List.of(peers.next(), observers.next(), backups.next(), proposals.next());
  }
}

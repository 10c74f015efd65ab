package dev.incumbent.core.node;

import dev.incumbent.core.machine.StateView;
import dev.incumbent.core.node.HostConfig.HostPorts;
import dev.incumbent.core.protocol.PeerMessage.Attachment;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The roles of one session host, wired to one another, and what concerns several of them. */
final class HostRoles {
  final HostPorts ports;
  final HostState situation;
  final HostActionList outbox = new HostActionList();
  final ClientStreamTable streams;
  final Attachments attachments;
  final PeerLiveness hearing;
  final StateAge freshness;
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
    situation = new HostState(config, state);
    streams = new ClientStreamTable(situation, outbox);
    attachments = new Attachments(situation);
    hearing = new PeerLiveness(situation);
    freshness = new StateAge(situation);
    proposals = new ProposalQueue(situation, ports, outbox);
    leases = new SessionLeases(situation, ports, proposals);
    withdrawals = new WithdrawalTimers(situation, proposals);
    delays = new DelayTimers(situation, proposals);
    closings = new ClosedSessionDetector(situation, ports, proposals, attachments, hearing);
    silences = new SilentSessionDetector(situation, ports, outbox, proposals);
    sessions = new SessionLifecycle(situation, outbox, attachments, proposals, leases);
    requests = new RequestTable(situation, outbox, attachments, proposals);
    peers = new PeerReports(situation, outbox, attachments, hearing, freshness);
    backups = new BackupStreams(situation, ports, outbox, streams);
    QueryAnswers answers = new QueryAnswers(situation, ports, leases, withdrawals, freshness);
    reads = new NodeReads(situation, outbox, proposals, answers, backups);
    observers = new SubscriptionTable(situation, ports, outbox, streams);
    wake = new NextWakeUp(situation, outbox);
  }

  /** Forgets a stream and what hung on it. */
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
   * This node does not lead: what it was told as a leader is no longer kept up to date. Each new
   * leader is told in full.
   */
  void notTold() {
    hearing.forget();
    closings.forgetAll();
  }

  void woken() {
    wake.woken();
    if (situation.leads()) {
      silences.woken();
    }
  }

  /** After each event: everything whose time has come, and then what is to be submitted. */
  void settle() {
    if (situation.leads()) {
      leases.expireDue();
      withdrawals.endDue();
      delays.endDue();
      closings.reviewIfHearingChanged();
    }
    streams.tellLeaderChange();
    peers.settle();
    observers.settle();
    backups.settle();
    proposals.flush();
    ports.counters().set("sessions", situation.state().sessionCount());
    ports.counters().set("streams", streams.count());
    ports.counters().set("grants.held.off.millis", delays.holdOffLeftMillis());
    ports.counters().set("tokens.left", FencingToken.left(situation.state().lastToken()));
    wake.at(times());
  }

  private List<OptionalLong> times() {
    return situation.leads()
        ? List.of(
            peers.next(),
            observers.next(),
            backups.next(),
            proposals.next(),
            leases.next(),
            withdrawals.next(),
            delays.next(),
            hearing.next(),
            silences.next())
        : List.of(peers.next(), observers.next(), backups.next(), proposals.next());
  }
}

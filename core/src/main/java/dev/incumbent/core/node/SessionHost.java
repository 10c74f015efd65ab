package dev.incumbent.core.node;

import dev.incumbent.core.machine.StateView;
import dev.incumbent.core.node.HostConfig.HostPorts;
import dev.incumbent.core.node.PeerReports.PeerMessageHandler;
import dev.incumbent.core.protocol.PeerMessage.Attachment;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides what a node does between its clients' streams, its peers, the replicated log and the
 * clock, without doing it.
 *
 * <p>Guarantees: on the leader, lease rules 1 to 5 ({@link SessionLeases}, {@link ProposalQueue},
 * {@link WithdrawalTimers}, {@link LogEventHandler}); that answers follow only what was applied
 * (S-8) and that a request is attributed to its answer (S-9, {@link RequestTable}); on every node,
 * that reads say how current they are (S-10, {@link NodeReads}, {@link StateAge}) and that
 * observers miss nothing unnoticed (I13, {@link Subscription}). Suspicion ends {@code ON_SUSPICION}
 * leaderships before their lease: by closing at once ({@link ClosedSessionDetector}), by silence
 * soon ({@link SilentSessionDetector}).
 *
 * <p>NOT guaranteed: that a decision is carried out. What is sent may be lost with its stream, and
 * what is submitted may never be applied; the transition tables of the roles say what follows.
 *
 * <p>Threads: one at a time; nothing blocks. Soft state only: after a restart it is built anew from
 * the applied state and from what clients and peers tell.
 *
 * <p>Time: nanoseconds of one monotonic clock, given with each event, never going back. Given the
 * same events, times and random numbers it decides the same.
 */
public final class SessionHost {
  private final HostRoles roles;
  private final LogEventHandler log;
  private final Dispatch dispatch = new Dispatch();

  /** A host that follows nobody yet, on a node whose state machine stands at {@code state}. */
  public SessionHost(HostConfig config, HostPorts ports, StateView state) {
    this.roles = new HostRoles(config, ports, state);
    this.log = new LogEventHandler(roles);
  }

  /** Something happened at that time: what is to be done now, in this order. */
  public List<HostAction> on(HostEvent event, long nowNanos) {
    roles.situation.time(nowNanos);
    roles.silences.at();
    event.match(dispatch);
    roles.settle();
    return roles.outbox.drain();
  }

  /** Returns the label of a session's client, if this node knows the session. */
  public Optional<String> label(SessionId session) {
    return roles.situation.state().session(session).map(StateView.SessionView::client);
  }

  private final class Dispatch implements HostEvent.Cases {
    @Override
    public void becameReady(HostEvent.BecameReady event) {
      log.ready(event.term());
    }

    @Override
    public void lostLeadership(HostEvent.LostLeadership event) {
      if (roles.situation.leads()) {
        log.lost();
      }
    }

    @Override
    public void leaderKnown(HostEvent.LeaderKnown event) {
      if (roles.situation.leads() && event.term() > roles.situation.term()) {
        log.lost();
      }
      roles.situation.leader(event.term(), event.leader());
      if (roles.situation.otherLeader().isPresent()) {
        roles.notTold();
      }
    }

    @Override
    public void quorumSeen(HostEvent.QuorumSeen event) {
      roles.situation.quorum(event.quorum());
      if (!event.quorum()) {
        log.quorumLost();
      }
    }

    @Override
    public void members(HostEvent.Members event) {
      roles.situation.members(event.members());
    }

    @Override
    public void entryApplied(HostEvent.EntryApplied event) {
      log.applied(event.applied(), event.state());
    }

    @Override
    public void stateInstalled(HostEvent.StateInstalled event) {
      log.installed(event.state());
    }

    @Override
    public void submitFailed(HostEvent.SubmitFailed event) {
      log.failed(event);
    }

    @Override
    public void streamOpened(HostEvent.StreamOpened event) {
      roles.streams.opened(event.stream());
    }

    @Override
    public void received(HostEvent.Received event) {
      roles.silences.heard();
      Optional<ClientStreamTable.Stream> stream = roles.streams.find(event.stream());
      if (stream.isPresent()) {
        ClientMessageHandler.received(roles, stream.get(), event.message());
      }
    }

    @Override
    public void streamClosed(HostEvent.StreamClosed event) {
      roles.streamGone(event.stream(), event.byClient());
    }

    @Override
    public void peerReceived(HostEvent.PeerReceived event) {
      event.message().match(new PeerMessageHandler(roles, event.node()));
    }

    @Override
    public void peerConnected(HostEvent.PeerConnected event) {
      roles.hearing.connected(event.node(), event.connected());
      roles.closings.forget(event.node());
      roles.peers.disconnected(event.node());
    }

    @Override
    public void congested(HostEvent.Congested event) {
      Optional<ClientStreamTable.Stream> stream = roles.streams.find(event.stream());
      stream.ifPresent(one -> one.congested(event.congested()));
    }

    @Override
    public void woken(HostEvent.Woken event) {
      roles.woken();
    }

    @Override
    public void stopping(HostEvent.Stopping event) {
      roles.situation.stop();
      List<Long> ended = roles.streams.stop();
      ended.forEach(stream -> roles.streamGone(stream, false));
    }
  }

  /** The roles of one session host, wired to one another, and what concerns several of them. */
  static final class HostRoles {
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

  /** The one time at which the host must be woken, if nothing happens before. */
  private static final class NextWakeUp {
    private final HostState situation;
    private final HostActionList outbox;
    private OptionalLong asked = OptionalLong.empty();

    NextWakeUp(HostState situation, HostActionList outbox) {
      this.situation = situation;
      this.outbox = outbox;
    }

    /** The time asked for has come. */
    void woken() {
      asked = OptionalLong.empty();
    }

    /**
     * Asks for the earliest of these times, unless that is what was asked for last, or the time
     * asked for has come and the host is about to be woken anyway.
     */
    void at(List<OptionalLong> times) {
      long now = situation.now();
      long left = Long.MAX_VALUE;
      for (OptionalLong time : times) {
        if (time.isPresent()) {
          left = Math.min(left, Math.max(time.getAsLong() - now, 0));
        }
      }
      boolean underWay = left == 0 && asked.isPresent() && asked.getAsLong() - now <= 0;
      boolean asBefore = asked.isPresent() && asked.getAsLong() == now + left;
      if (left < Long.MAX_VALUE && !underWay && !asBefore) {
        asked = OptionalLong.of(now + left);
        outbox.add(new HostAction.WakeAt(now + left));
      }
    }
  }
}

package dev.incumbent.core.node;

import dev.incumbent.core.machine.StateView.SessionView;
import dev.incumbent.core.machine.StateView.Suspectable;
import dev.incumbent.core.node.HostConfig.HostPorts;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.PeerMessage.Attachment;
import dev.incumbent.election.EndReason;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Ends a session's {@code ON_SUSPICION} leaderships immediately when the client's side has closed
 * the session's attachments. It never ends the session or its other leaderships.
 *
 * <p>A session counts as closed when all of the following hold:
 *
 * <ul>
 *   <li>No live node has an open latest attachment of it.
 *   <li>Its attachment is closed at a majority of the members, all of them live.
 *   <li>Its newest known attachment is among the closed ones.
 * </ul>
 *
 * <pre>
 * session  event                                        action
 * any      a close, a grant, or a change of live nodes  EndLeadership for each, if closed
 * closed   EndLeadership failed, same term              EndLeadership, if still closed
 * closed   attached again                               none: it is open
 * </pre>
 */
final class ClosedSessionDetector {
  private final HostState state;
  private final HostPorts ports;
  private final ProposalQueue proposals;
  private final Attachments own;
  private final PeerLiveness liveness;
  private final TreeMap<String, TreeMap<SessionId, Attachment>> reports = new TreeMap<>();

  /** The leaderships whose end has been proposed, with their sessions. */
  private final TreeMap<FencingToken, SessionId> proposed = new TreeMap<>();

  private List<String> heardBefore = List.of();

  ClosedSessionDetector(
      HostState state,
      HostPorts ports,
      ProposalQueue proposals,
      Attachments own,
      PeerLiveness liveness) {
    this.state = state;
    this.ports = ports;
    this.proposals = proposals;
    this.own = own;
    this.liveness = liveness;
  }

  void begin() {
    proposed.clear();
    heardBefore = List.of();
  }

  /** Handles a node's report of its newest attachments. One older than the known one is ignored. */
  void reported(String node, List<Attachment> attachments) {
    TreeMap<SessionId, Attachment> known = reports.computeIfAbsent(node, _ -> new TreeMap<>());
    for (Attachment attachment : attachments) {
      Attachment before = known.get(attachment.session());
      boolean late =
          before != null
              && (before.attachment() > attachment.attachment()
                  || (before.attachment() == attachment.attachment() && before.closed()));
      if (!late && attachment.closed() && isUnknown(attachment.session())) {
        known.remove(attachment.session());
      } else if (!late) {
        known.put(attachment.session(), attachment);
        review(attachment.session());
      }
    }
  }

  /** Whether the session is not open, yet or any more. Only its open attachments are kept. */
  private boolean isUnknown(SessionId session) {
    return state.state().summary(session).isEmpty();
  }

  /** Discards a node's reports, which may now be incomplete. The node will send a full report. */
  void forget(String node) {
    reports.remove(node);
  }

  void forgetAll() {
    reports.clear();
  }

  void sessionEnded(SessionId session) {
    reports.values().forEach(known -> known.remove(session));
  }

  void leadershipEnded(FencingToken token) {
    proposed.remove(token);
  }

  /** Reevaluates a leadership whose proposed end did not reach the log. */
  void failed(Command.EndLeadership command) {
    SessionId session = proposed.remove(command.token());
    boolean held = state.state().isSuspectable(command.election(), command.token());
    if (session != null && held && isClosed(session)) {
      end(session, new Suspectable(command.election(), command.token()));
    }
  }

  /** Reevaluates every session if the set of live nodes has changed. */
  void reviewIfHearingChanged() {
    List<String> heard = liveness.heard();
    if (state.leads() && !heard.equals(heardBefore)) {
      heardBefore = heard;
      reviewAll();
    }
  }

  private void reviewAll() {
    TreeSet<SessionId> closedSomewhere = new TreeSet<>();
    own.all().stream().filter(Attachment::closed).forEach(a -> closedSomewhere.add(a.session()));
    for (TreeMap<SessionId, Attachment> known : reports.values()) {
      known.values().stream()
          .filter(Attachment::closed)
          .forEach(a -> closedSomewhere.add(a.session()));
    }
    closedSomewhere.forEach(this::review);
  }

  /** Ends the session's {@code ON_SUSPICION} leaderships if it now counts as closed. */
  void review(SessionId session) {
    if (!state.leads() || !isClosed(session)) {
      return;
    }
    Optional<SessionView> view = state.state().session(session);
    for (Suspectable one : view.map(SessionView::suspectable).orElse(List.of())) {
      end(session, one);
    }
  }

  private void end(SessionId session, Suspectable one) {
    if (proposed.putIfAbsent(one.token(), session) == null) {
      ports.counters().add("suspicions.closed", 1);
      proposals.propose(
          new Command.EndLeadership(one.election(), one.token(), EndReason.CRASHED, state.term()));
    }
  }

  private boolean isClosed(SessionId session) {
    int closed = 0;
    long newestClosed = 0;
    for (String node : liveness.heard()) {
      Optional<Attachment> attachment = at(node, session);
      if (attachment.isPresent()) {
        if (!attachment.get().closed()) {
          return false;
        }
        closed++;
        newestClosed = Math.max(newestClosed, attachment.get().attachment());
      }
    }
    int majority = state.members().size() / 2 + 1;
    return closed >= majority && newestClosed >= newestKnown(session);
  }

  private Optional<Attachment> at(String node, SessionId session) {
    if (node.equals(state.config().node())) {
      return own.find(session);
    }
    return Optional.ofNullable(reports.getOrDefault(node, new TreeMap<>()).get(session));
  }

  private long newestKnown(SessionId session) {
    long newest = own.find(session).map(Attachment::attachment).orElse(0L);
    for (TreeMap<SessionId, Attachment> known : reports.values()) {
      Attachment attachment = known.get(session);
      newest = Math.max(newest, attachment == null ? 0 : attachment.attachment());
    }
    return newest;
  }
}

package dev.incumbent.core.node;

import dev.incumbent.core.protocol.PeerMessage;
import dev.incumbent.core.protocol.PeerMessage.Attachment;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Sends a follower's reports to the leader. It sends all attachments to each new leader and after
 * each reconnection, then every change to them, and a probe every second. The first probe follows
 * the full report and marks its end.
 *
 * <pre>
 * reporting  event                                   sent
 * no         another node leads and is connected     Attachments (all), Probe
 * yes        an attachment is opened or closed       Attachments (one)
 * yes        a second since the last probe           Probe
 * yes        a stale read older than a second        Probe, unless one is pending
 * yes        that node stops leading or disconnects  nothing; reporting stops
 * </pre>
 */
final class PeerReports {
  static final long PROBE_NANOS = 1_000_000_000L;
  static final long MAX_STALE_MILLIS = 1_000;

  /** The maximum number of attachments per message. Each takes at most 27 bytes. */
  private static final int PIECE = 2_000;

  /** The leader and term for which this node has sent a full report. */
  private record Recipient(String node, long term) {}

  private final HostState state;
  private final HostActionList actions;
  private final Attachments attachments;
  private final PeerLiveness liveness;
  private final StateAge stateAge;
  private Optional<Recipient> reportedTo = Optional.empty();
  private OptionalLong nextProbe = OptionalLong.empty();

  PeerReports(
      HostState state,
      HostActionList actions,
      Attachments attachments,
      PeerLiveness liveness,
      StateAge stateAge) {
    this.state = state;
    this.actions = actions;
    this.attachments = attachments;
    this.liveness = liveness;
    this.stateAge = stateAge;
  }

  void disconnected(String node) {
    if (reportedTo.isPresent() && reportedTo.get().node().equals(node)) {
      reportedTo = Optional.empty();
    }
  }

  /** Reports an attachment that was opened or closed at this node. */
  void changed(Attachment attachment) {
    reportedTo.ifPresent(leader ->
        actions.sendPeer(leader.node(), new PeerMessage.Attachments(List.of(attachment))));
  }

  /** Sends a new leader the full report, and a probe when one is due. */
  void settle() {
    Optional<String> leader = state.otherLeader();
    boolean connected = leader.isPresent() && liveness.isConnected(leader.get());
    if (connected && !hasReportedTo(leader.get())) {
      reportedTo = Optional.of(new Recipient(leader.get(), state.knownTerm()));
      reportAll(leader.get());
    } else if (!connected && reportedTo.isPresent()) {
      reportedTo = Optional.empty();
      nextProbe = OptionalLong.empty();
    }
    if (nextProbe.isPresent() && nextProbe.getAsLong() - state.now() <= 0) {
      probe();
    }
  }

  private boolean hasReportedTo(String leader) {
    return reportedTo.isPresent()
        && reportedTo.get().node().equals(leader)
        && reportedTo.get().term() == state.knownTerm();
  }

  private void reportAll(String node) {
    List<Attachment> all = attachments.all();
    for (int from = 0; from < all.size(); from += PIECE) {
      List<Attachment> piece = all.subList(from, Math.min(from + PIECE, all.size()));
      actions.sendPeer(node, new PeerMessage.Attachments(piece));
    }
    probe();
  }

  private void probe() {
    reportedTo.ifPresent(
        leader -> actions.sendPeer(leader.node(), new PeerMessage.Probe(stateAge.probe())));
    nextProbe = OptionalLong.of(state.now() + PROBE_NANOS);
  }

  /** Probes early after a stale read found the state old, so that the next read is fresher. */
  void refresh() {
    if (reportedTo.isPresent() && !stateAge.isAsking(PROBE_NANOS)) {
      probe();
    }
  }

  OptionalLong next() {
    return nextProbe;
  }
}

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
 * told         event                                     next         sent
 * nobody       another node leads and is connected       that one     Attachments (all), Probe
 * a leader     an attachment is made, or closed          same         Attachments (one)
 * a leader     a second since the last probe             same         Probe
 * a leader     a stale read older than a second          same         Probe, unless one is asked
 * a leader     it leads no more, or is disconnected      nobody       -
 * </pre>
 */
final class PeerReports {
  static final long PROBE_NANOS = 1_000_000_000L;
  static final long MAX_STALE_MILLIS = 1_000;

  /** Attachments in one message; each takes at most 27 bytes. */
  private static final int PIECE = 2_000;

  /** Whom this node has told everything, in which term. */
  private record Told(String node, long term) {}

  private final HostState state;
  private final HostActionList actions;
  private final Attachments attachments;
  private final PeerLiveness liveness;
  private final StateAge stateAge;
  private Optional<Told> told = Optional.empty();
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
    if (told.isPresent() && told.get().node().equals(node)) {
      told = Optional.empty();
    }
  }

  /** An attachment was made or closed here. */
  void changed(Attachment attachment) {
    told.ifPresent(
        leader ->
            actions.sendPeer(leader.node(), new PeerMessage.Attachments(List.of(attachment))));
  }

  /** Tells a leader that was not told yet, and probes when it is time. */
  void settle() {
    Optional<String> leader = state.otherLeader();
    boolean connected = leader.isPresent() && liveness.isConnected(leader.get());
    if (connected && !isTold(leader.get())) {
      told = Optional.of(new Told(leader.get(), state.knownTerm()));
      tellAll(leader.get());
    } else if (!connected && told.isPresent()) {
      told = Optional.empty();
      nextProbe = OptionalLong.empty();
    }
    if (nextProbe.isPresent() && nextProbe.getAsLong() - state.now() <= 0) {
      probe();
    }
  }

  private boolean isTold(String leader) {
    return told.isPresent()
        && told.get().node().equals(leader)
        && told.get().term() == state.knownTerm();
  }

  private void tellAll(String node) {
    List<Attachment> all = attachments.all();
    for (int from = 0; from < all.size(); from += PIECE) {
      List<Attachment> piece = all.subList(from, Math.min(from + PIECE, all.size()));
      actions.sendPeer(node, new PeerMessage.Attachments(piece));
    }
    probe();
  }

  private void probe() {
    told.ifPresent(
        leader -> actions.sendPeer(leader.node(), new PeerMessage.Probe(stateAge.probe())));
    nextProbe = OptionalLong.of(state.now() + PROBE_NANOS);
  }

  /** A stale read was answered from a state that is old: the next one shall be younger. */
  void refresh() {
    if (told.isPresent() && !stateAge.isAsking(PROBE_NANOS)) {
      probe();
    }
  }

  OptionalLong next() {
    return nextProbe;
  }
}

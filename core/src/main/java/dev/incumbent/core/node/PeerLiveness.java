package dev.incumbent.core.node;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Tracks which nodes the leader considers live ("heard"): itself, and every node that is connected,
 * has reported all its attachments, and has sent a heartbeat in the last three seconds.
 *
 * <pre>
 * node       event                                    next
 * -          connected                                connected
 * connected  a probe, which follows the full report   heard
 * heard      a probe, or attachments                  heard, for three more seconds
 * heard      three seconds pass                       silent
 * silent     a probe, or attachments                  heard
 * any        reconnected, or this node stops leading  connected
 * any        disconnected                             -
 * </pre>
 */
final class PeerLiveness {
  static final long SILENCE_NANOS = 3_000_000_000L;

  private final HostState state;
  private final TreeMap<String, Optional<Long>> heardAt = new TreeMap<>();

  /** Whether {@code heardAt} has changed since the last {@link #review}. */
  private boolean changed = true;

  private List<HostEvent.Member> members = List.of();
  private List<String> heard = List.of();
  private OptionalLong nextSilence = OptionalLong.empty();

  PeerLiveness(HostState state) {
    this.state = state;
  }

  void connected(String node, boolean connected) {
    changed = true;
    if (connected) {
      heardAt.put(node, Optional.empty());
    } else {
      heardAt.remove(node);
    }
  }

  /** Resets all heartbeats, because only a leader receives them. */
  void forget() {
    changed = true;
    heardAt.replaceAll((_, _) -> Optional.empty());
  }

  void probe(String node) {
    changed = true;
    if (heardAt.containsKey(node)) {
      heardAt.put(node, Optional.of(state.now()));
    }
  }

  void attachments(String node) {
    changed = true;
    heardAt.computeIfPresent(node, (_, at) -> at.map(_ -> state.now()));
  }

  boolean isConnected(String node) {
    return heardAt.containsKey(node);
  }

  /** The live members, including this node. */
  List<String> heard() {
    review();
    return heard;
  }

  /** When the next live node becomes silent, unless it sends another heartbeat. */
  OptionalLong next() {
    review();
    return nextSilence;
  }

  /**
   * Recomputes the two cached values, which every event reads, after a heartbeat, a membership
   * change or a timeout.
   */
  private void review() {
    boolean silence = nextSilence.isPresent() && nextSilence.getAsLong() - state.now() <= 0;
    if (!changed && !silence && Objects.equals(members, state.members())) {
      return;
    }
    changed = false;
    members = state.members();
    heard = members.stream().map(HostEvent.Member::node).filter(this::isHeard).sorted().toList();
    nextSilence = nextSilence();
  }

  private boolean isHeard(String node) {
    Optional<Long> at = heardAt.getOrDefault(node, Optional.empty());
    return node.equals(state.config().node()) || at.filter(this::isRecent).isPresent();
  }

  private boolean isRecent(long at) {
    return state.now() - at < SILENCE_NANOS;
  }

  private OptionalLong nextSilence() {
    OptionalLong left =
        heardAt.values().stream()
            .flatMap(Optional::stream)
            .filter(this::isRecent)
            .mapToLong(at -> at + SILENCE_NANOS - state.now())
            .min();
    return left.isEmpty() ? left : OptionalLong.of(state.now() + left.getAsLong());
  }
}

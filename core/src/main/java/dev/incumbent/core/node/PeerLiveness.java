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
 * node         event                                       next
 * -            connected                                   connected
 * connected    a probe                                     heard (it follows the full telling)
 * heard        a probe, attachments                        heard, for three seconds from now
 * heard        three seconds pass                          silent
 * silent       a probe, attachments                        heard
 * any          connected anew, this node leads no more     connected
 * any          disconnected                                -
 * </pre>
 */
final class PeerLiveness {
  static final long SILENCE_NANOS = 3_000_000_000L;

  private final HostState state;
  private final TreeMap<String, Optional<Long>> heardAt = new TreeMap<>();

  /** Whether {@code heardAt} has changed since {@link #review} last looked. */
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

  /** This node does not lead: nobody keeps it up to date. */
  void forget() {
    changed = true;
    heardAt.replaceAll((node, at) -> Optional.empty());
  }

  void probe(String node) {
    changed = true;
    if (heardAt.containsKey(node)) {
      heardAt.put(node, Optional.of(state.now()));
    }
  }

  void attachments(String node) {
    changed = true;
    heardAt.computeIfPresent(node, (n, at) -> at.map(before -> state.now()));
  }

  boolean isConnected(String node) {
    return heardAt.containsKey(node);
  }

  /** The members heard now, this node included. */
  List<String> heard() {
    review();
    return heard;
  }

  /** When a node that is heard now will have fallen silent, if it gives no more sign. */
  OptionalLong next() {
    review();
    return nextSilence;
  }

  /** Both are asked for at each event, and change with a sign, the members or a silence only. */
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

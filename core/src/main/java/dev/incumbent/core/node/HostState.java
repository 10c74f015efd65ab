package dev.incumbent.core.node;

import dev.incumbent.core.machine.StateView;
import dev.incumbent.core.protocol.ServerMessage;
import java.util.List;
import java.util.Optional;

/**
 * The node state that all roles share: the time, the applied state, the current leader, and whether
 * a majority is responding.
 *
 * <pre>
 * this node   event                                            next
 * follows     BecameReady(t)                                   leads t
 * leads t     BecameReady(u)                                   leads u
 * leads t     LostLeadership, an entry or a leader of u > t    follows
 * </pre>
 */
final class HostState {
  private static final long NOT_LEADING = 0;

  private final HostConfig config;
  private long now;
  private StateView state;
  private long leads = NOT_LEADING;
  private long knownTerm;
  private Optional<String> leader = Optional.empty();
  private Optional<String> otherLeader = Optional.empty();
  private Optional<String> followed = Optional.empty();
  private ServerMessage.Leader leaderMessage = new ServerMessage.Leader(0, false, leader);
  private boolean quorum;
  private boolean stopping;
  private List<HostEvent.Member> members = List.of();

  HostState(HostConfig config, StateView state) {
    this.config = config;
    this.state = state;
  }

  void time(long nanos) {
    now = nanos;
  }

  void state(StateView newest) {
    state = newest;
  }

  void ready(long term) {
    leads = term;
    knownTerm = Math.max(knownTerm, term);
    quorum = true;
    leader = addressOf(config.node()).or(() -> leader);
    leaderChanged();
  }

  void deposed() {
    leads = NOT_LEADING;
    leader = Optional.empty();
    followed = Optional.empty();
    leaderChanged();
  }

  /**
   * Records the known leader. Ignores an older term, and an unknown leader while this node leads.
   */
  void leader(long term, Optional<String> address) {
    if (term < knownTerm || (leads() && address.isEmpty())) {
      return;
    }
    knownTerm = term;
    leader = address;
    leaderChanged();
  }

  void quorum(boolean seen) {
    quorum = seen;
  }

  void members(List<HostEvent.Member> newest) {
    members = newest;
    leaderChanged();
  }

  void stop() {
    stopping = true;
  }

  HostConfig config() {
    return config;
  }

  long now() {
    return now;
  }

  StateView state() {
    return state;
  }

  boolean leads() {
    return leads != NOT_LEADING;
  }

  boolean leads(long term) {
    return leads() && leads == term;
  }

  /** The newest term of which this node knows. */
  long knownTerm() {
    return knownTerm;
  }

  /** The term that this node leads. Valid only while it leads. */
  long term() {
    return leads;
  }

  boolean quorum() {
    return quorum;
  }

  boolean stopping() {
    return stopping;
  }

  List<HostEvent.Member> members() {
    return members;
  }

  /** The node that leads, if it is another one and known. */
  Optional<String> otherLeader() {
    return otherLeader;
  }

  /** The last other leader, unless this node has stopped leading since. */
  Optional<String> followed() {
    return followed;
  }

  /** The {@code Leader} message for clients. It stays the same object until its content changes. */
  ServerMessage.Leader leaderMessage() {
    return leaderMessage;
  }

  /** Recomputes the cached values, which every event reads, when their inputs change. */
  private void leaderChanged() {
    otherLeader =
        leader.flatMap(this::nodeAt).filter(node -> !leads() && !node.equals(config.node()));
    followed = otherLeader.isPresent() ? otherLeader : followed;
    ServerMessage.Leader newest =
        new ServerMessage.Leader(leads() ? leads : knownTerm, leads(), leader);
    leaderMessage = newest.equals(leaderMessage) ? leaderMessage : newest;
  }

  private Optional<String> addressOf(String node) {
    return members.stream()
        .filter(member -> member.node().equals(node))
        .map(HostEvent.Member::address)
        .findFirst();
  }

  private Optional<String> nodeAt(String address) {
    return members.stream()
        .filter(member -> member.address().equals(address))
        .map(HostEvent.Member::node)
        .findFirst();
  }
}

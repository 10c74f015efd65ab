package dev.incumbent.core.node;

import dev.incumbent.core.protocol.PeerMessage;

/** One message of another node. Each case returns whether it is a sign of life to a leader. */
final class PeerMessageHandler implements PeerMessage.Cases<Boolean> {
  private final HostRoles roles;
  private final String node;

  PeerMessageHandler(HostRoles roles, String node) {
    this.roles = roles;
    this.node = node;
  }

  /** The transport's handshake: it has happened before anything is told here. */
  @Override
  public Boolean hello(PeerMessage.Hello message) {
    return false;
  }

  @Override
  public Boolean attachments(PeerMessage.Attachments message) {
    roles.liveness.attachments(node);
    roles.closings.told(node, message.attachments());
    return true;
  }

  @Override
  public Boolean probe(PeerMessage.Probe message) {
    roles.liveness.probe(node);
    if (roles.hostState.leads()) {
      roles.proposals.waiters().probe(node, message.number());
    }
    return true;
  }

  @Override
  public Boolean confirmed(PeerMessage.Confirmed message) {
    roles.stateAge.confirmed(message.number(), message.index());
    return false;
  }
}

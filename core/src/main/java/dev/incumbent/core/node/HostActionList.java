package dev.incumbent.core.node;

import dev.incumbent.core.protocol.PeerMessage;
import dev.incumbent.core.protocol.ServerMessage;
import java.util.ArrayList;
import java.util.List;

/** Collects, in order, the actions that result from one event. */
final class HostActionList {
  private List<HostAction> actions = new ArrayList<>();

  void send(long stream, ServerMessage message) {
    actions.add(new HostAction.Send(stream, message));
  }

  void sendPeer(String node, PeerMessage message) {
    actions.add(new HostAction.SendPeer(node, message));
  }

  void add(HostAction action) {
    actions.add(action);
  }

  void warn(String message) {
    actions.add(new HostAction.Log(true, message));
  }

  void note(String message) {
    actions.add(new HostAction.Log(false, message));
  }

  List<HostAction> drain() {
    List<HostAction> drained = actions;
    actions = new ArrayList<>();
    return List.copyOf(drained);
  }
}

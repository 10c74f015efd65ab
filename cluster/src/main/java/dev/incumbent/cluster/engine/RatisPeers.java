package dev.incumbent.cluster.engine;

import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.RaftPeer;

/** Converts peers to and from the form that Ratis uses. */
final class RatisPeers {
  private RatisPeers() {}

  static List<RaftPeer> of(List<EnginePeer> peers) {
    return peers.stream()
        .map(peer ->
            RaftPeer.newBuilder()
                .setId(peer.nodeId())
                .setAddress(peer.raftAddress().toString())
                .setClientAddress(peer.frontAddress().toString())
                .build())
        .toList();
  }

  static EnginePeer of(RaftPeerProto peer) {
    return new EnginePeer(
        peer.getId().toStringUtf8(),
        hostPort(peer.getAddress()),
        hostPort(peer.getClientAddress()));
  }

  private static EnginePeer.HostPort hostPort(String address) {
    int colon = address.lastIndexOf(':');
    return new EnginePeer.HostPort(
        address.substring(0, colon).replace("[", "").replace("]", ""),
        Integer.parseInt(address.substring(colon + 1)));
  }
}

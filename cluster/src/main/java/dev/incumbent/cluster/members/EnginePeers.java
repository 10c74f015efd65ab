package dev.incumbent.cluster.members;

import dev.incumbent.cluster.engine.EnginePeer;
import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.folder.RandomId;
import java.util.List;
import org.jetbrains.annotations.ApiStatus;

/** Converts members to and from the engine's peers. */
@ApiStatus.Internal
public final class EnginePeers {
  private EnginePeers() {}

  /** The engine's form of a member. */
  public static EnginePeer of(FormedCluster.Member member) {
    return new EnginePeer(
        member.node().toString(), hostPort(member.raft()), hostPort(member.front()));
  }

  /** The engine's form of a member list. */
  public static List<EnginePeer> of(List<FormedCluster.Member> members) {
    return members.stream().map(EnginePeers::of).toList();
  }

  static FormedCluster.Member member(EnginePeer peer) {
    return new FormedCluster.Member(
        RandomId.parse(peer.nodeId()), address(peer.frontAddress()), address(peer.raftAddress()));
  }

  private static EnginePeer.HostPort hostPort(Address address) {
    return new EnginePeer.HostPort(address.host(), address.port());
  }

  private static Address address(EnginePeer.HostPort address) {
    return new Address(address.host(), address.port());
  }
}

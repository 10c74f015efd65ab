package dev.incumbent.cluster.members;

import java.util.List;

/**
 * The members of a built-in cluster, as its leader sees them.
 *
 * @param cluster the cluster's id
 * @param formatLevel 1 until the first membership change, then 2
 * @param members the voters, in order of their addresses
 * @param warnings human-readable warnings for the operator
 */
public record MemberList(
    String cluster, int formatLevel, List<Member> members, List<String> warnings) {
  public MemberList {
    members = List.copyOf(members);
    warnings = List.copyOf(warnings);
  }

  /**
   * A voter.
   *
   * @param node its id
   * @param address where clients reach it
   * @param raftAddress where the other nodes' Raft engines reach it
   */
  public record Member(
      String node, String address, String raftAddress, boolean leader, Health health) {}

  /** Whether a member works. */
  public enum Health {
    /** It answers, and has the committed log. */
    UP,

    /** It does not answer, or is behind. */
    DOWN,

    /** Another node, with an empty data directory, waits at its address. */
    LOST,

    /** It takes part in Raft but answers no membership request on its client port. */
    OUTDATED
  }

  /** How many more members may fail before the cluster loses its quorum. */
  public int failuresTolerated() {
    long working =
        members.stream()
            .filter(it -> it.health() == Health.UP || it.health() == Health.OUTDATED)
            .count();
    return (int) Math.max(0, working - (members.size() / 2 + 1));
  }
}

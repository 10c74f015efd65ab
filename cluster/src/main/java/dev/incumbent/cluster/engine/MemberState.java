package dev.incumbent.cluster.engine;

import java.util.List;
import java.util.Optional;
import org.jetbrains.annotations.ApiStatus;

/**
 * The group's members according to the committed log.
 *
 * @param level the format level: {@link #FIRST_LEVEL} until a membership change is announced
 * @param version the log index at which the voters last changed; 0 if they never did
 * @param voters the voters as of {@code version}; empty if that is 0
 * @param pending an announced replacement that is not complete
 */
@ApiStatus.Internal
public record MemberState(
    int level, long version, List<EnginePeer> voters, Optional<Replacement> pending) {
  /** The level of a new cluster. Releases that cannot change members read everything at it. */
  public static final int FIRST_LEVEL = 1;

  /** The level that membership changes require, and the highest that this release supports. */
  public static final int MEMBERS_LEVEL = 2;

  public MemberState {
    voters = List.copyOf(voters);
  }

  /**
   * A replacement, which is two changes of one voter each.
   *
   * @param leaving the id of the voter to remove
   * @param successor the front address of the voter to add
   */
  public record Replacement(String leaving, String successor) {
    boolean isComplete(List<EnginePeer> voters) {
      return voters.stream().noneMatch(peer -> peer.nodeId().equals(leaving))
          && voters.stream().anyMatch(peer -> peer.frontAddress().toString().equals(successor));
    }
  }
}

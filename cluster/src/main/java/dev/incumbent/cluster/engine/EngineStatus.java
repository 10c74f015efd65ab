package dev.incumbent.cluster.engine;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jetbrains.annotations.ApiStatus;

/**
 * One node's view of its group at one moment.
 *
 * @param role this node's role
 * @param term the latest Raft term that it has written to disk
 * @param leaderId the leader that it knows, which may be itself
 * @param log its log positions
 * @param contact its voters, and the time since the last contact
 */
@ApiStatus.Internal
public record EngineStatus(
    Role role, long term, Optional<String> leaderId, Log log, Contact contact) {

  /** A node's Raft role. */
  public enum Role {
    /** A leader that has applied every earlier committed entry. */
    LEADER_READY,
    /** A leader that is not ready yet, and rejects all submissions. */
    LEADER,
    /** A candidate, or a node that is starting. */
    CANDIDATE,
    /** A follower. */
    FOLLOWER,
    /** Closed or failed. */
    STOPPED
  }

  /**
   * Log indexes; -1 where there is none.
   *
   * @param first the oldest entry still kept
   * @param last the newest entry, committed or not
   * @param committed the newest entry known to be committed
   * @param applied the newest entry in the state
   * @param snapshot the newest entry in the newest complete snapshot
   */
  public record Log(long first, long last, long committed, long applied, long snapshot) {}

  /**
   * How recent this node's contact with the group is.
   *
   * @param voters the node ids of the current configuration, in order
   * @param ageNanos for a leader, the time within which it <em>sent</em> requests that a majority
   *     has answered, or 0 if it is the only voter. Two election timeouts or more mean that there
   *     is no quorum, and {@link Long#MAX_VALUE} that no majority has answered yet. For a follower,
   *     the time since it last heard from its leader, in whole milliseconds. Empty for candidates,
   *     stopped nodes, and followers without a leader
   */
  public record Contact(List<String> voters, OptionalLong ageNanos) {

    public Contact {
      voters = List.copyOf(voters);
    }
  }
}

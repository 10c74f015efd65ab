package dev.incumbent.cluster.members;

import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.folder.RandomId;
import dev.incumbent.error.Failure;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The requests and replies of {@link dev.incumbent.cluster.wire.WireService#MEMBERS}. */
sealed interface MemberMessage {
  /** Asks for the node's {@link Identity}, and passes on the caller's member list. */
  record Probe(Optional<FormedCluster> group) implements MemberMessage {}

  /**
   * A node's identity and state.
   *
   * @param level the highest format level that it supports
   * @param joins whether it accepts admission to a running cluster
   * @param bootstrapsAlone whether it would form its own cluster with an empty data directory
   * @param runsRaft whether its engine has started
   */
  record Identity(
      FormedCluster.Member self,
      int level,
      boolean joins,
      boolean bootstrapsAlone,
      boolean runsRaft,
      boolean leads,
      Optional<FormedCluster> group)
      implements MemberMessage {

    /** Whether the node waits to be added to that cluster. */
    boolean waitsFor(FormedCluster cluster) {
      return cluster.member(self.node()).isEmpty()
          && group
              .map(it ->
                  it.formation().equals(cluster.formation()) && it.member(self.node()).isEmpty())
              .orElse(joins);
    }
  }

  /**
   * Binds a waiting node to the leader's cluster; answered with {@link Identity} or {@link Failed}.
   *
   * @param dryRun only check that the node would accept
   * @param marks the members' last start markers, as the leader knows them
   */
  record Invite(
      RandomId to,
      boolean dryRun,
      long baseIndex,
      Map<RandomId, RandomId> marks,
      FormedCluster group)
      implements MemberMessage {}

  /**
   * Asks the leader to remove a member, add one, both or neither; answered with {@link Members} or
   * {@link Failed}.
   *
   * @param force accept that a member which stays is down, or that the only one bootstraps alone
   * @param repeated an earlier attempt may have taken effect
   */
  record Change(
      Optional<Address> leaving,
      Optional<Address> joining,
      boolean force,
      boolean repeated,
      String client)
      implements MemberMessage {

    String action() {
      if (leaving.isPresent()) {
        return joining.isPresent() ? "member-replace" : "member-remove";
      }
      return "member-add";
    }

    boolean onlyLists() {
      return leaving.isEmpty() && joining.isEmpty();
    }
  }

  /**
   * Asks the leader to transfer the Raft leadership; answered with {@link Failed}, or by the target
   * with {@link Members}.
   *
   * @param automatic a preferred node asks for itself
   */
  record MoveLeader(Address target, boolean automatic, String client) implements MemberMessage {}

  /** Starts the interval without automatic transfers; answered with {@link Identity}. */
  record HoldLeader() implements MemberMessage {}

  /**
   * Asks for the node's next client connections; answered with {@link Clients} or {@link Failed}.
   */
  record ListClients(long afterId) implements MemberMessage {}

  /** Connections in the order of their ids. An empty list is the last. */
  record Clients(List<ConnectedClient> connections) implements MemberMessage {}

  /** The members after the request. */
  record Members(MemberList list) implements MemberMessage {}

  /**
   * The request was not completed.
   *
   * @param retry it can be sent again immediately, to whichever node leads
   */
  record Failed(Failure failure, boolean retry) implements MemberMessage {}
}

package dev.incumbent.cluster.engine.rpc;

import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.LifeCycle;

/**
 * Keeps a node voting while it is being added or removed, because others may need its vote.
 *
 * <pre>
 * node                                     Ratis alone                  here
 * not in its own newest configuration      closes at its next timeout   does not campaign
 * started outside a stable configuration   votes only after a leader    votes when it is asked
 *                                          has contacted it
 * </pre>
 *
 * <p>Neither affects safety: each real vote is still decided and stored by Ratis.
 *
 * <p>In a cluster of two, a node that stopped voting during a change would block every election.
 * Such nodes cannot campaign, so in the joint state the leader sends only entries that are on its
 * own disk: after a power loss, their logs are then never the longest. The transport accepts every
 * node of the same formation, because a late follower may not know its leader.
 *
 * <p>Threads: any.
 */
final class TransitionVoting {
  private static final System.Logger LOG = System.getLogger(TransitionVoting.class.getName());

  private final RaftServer server;
  private final RaftGroupId group;
  private final ClientId clientId = ClientId.randomId();
  private final AtomicBoolean joint = new AtomicBoolean();
  private volatile boolean paused;

  TransitionVoting(RaftServer server, RaftGroupId group) {
    this.server = server;
    this.group = group;
  }

  /**
   * Keeps a new node in its starting state until it is a voter. Ratis would start its election
   * timer earlier, and close the node if that fired before {@link #review} paused it.
   */
  AppendEntriesRequestProto holdBack(AppendEntriesRequestProto request) throws IOException {
    RaftServer.Division node = server.getDivision(group);
    return node.getInfo().getLifeCycleState() == LifeCycle.State.STARTING
            && !isVoter(node, node.getId())
        ? request.toBuilder().setInitializing(true).build()
        : request;
  }

  /** Called after each request that may have changed the configuration or started the timer. */
  void review() throws IOException {
    RaftServer.Division node = server.getDivision(group);
    boolean isJoint = !node.getRaftConf().getPreviousPeers().isEmpty();
    if (joint.compareAndSet(!isJoint, isJoint)) {
      LOG.log(
          System.Logger.Level.INFO,
          isJoint
              ? "entered the joint configuration of a membership change"
              : "left the joint configuration");
    }
    if (paused == isVoter(node, node.getId())) {
      pauseUnlessVoter(node);
    }
  }

  private synchronized void pauseUnlessVoter(RaftServer.Division node) {
    boolean pause = !isVoter(node, node.getId());
    if (pause != paused && node.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING) {
      LeaderElectionManagementRequest request =
          pause
              ? LeaderElectionManagementRequest.newPause(clientId, node.getId(), group, 0)
              : LeaderElectionManagementRequest.newResume(clientId, node.getId(), group, 0);
      var _ = server.leaderElectionManagementAsync(request).join();
      paused = pause;
    }
  }

  private static boolean isVoter(RaftServer.Division node, RaftPeerId id) {
    for (RaftPeer peer : node.getRaftConf().getCurrentPeers()) {
      if (peer.getId().equals(id)) {
        return true;
      }
    }
    return false;
  }

  RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    RaftServer.Division node = server.getDivision(group);
    if (node.getInfo().getLifeCycleState() == LifeCycle.State.STARTING
        && node.getRaftLog().isOpened()
        && isVoter(node, candidate(request))) {
      if (request.getPreVote()) {
        return preVote(node, request);
      }
      wake(node, request);
    }
    // Only a committed member list proves a removal, and the node then shuts down gracefully.
    return server.requestVote(request).toBuilder().clearShouldShutdown().build();
  }

  private static RaftPeerId candidate(RequestVoteRequestProto request) {
    return RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
  }

  /** Answers a pre-vote without Ratis, which is safe because a pre-vote is not binding. */
  private static RequestVoteReplyProto preVote(
      RaftServer.Division node, RequestVoteRequestProto request) {
    TermIndex own = lastEntry(node);
    RaftRpcRequestProto header = request.getServerRequest();
    return RequestVoteReplyProto.newBuilder()
        .setServerReply(
            RaftRpcReplyProto.newBuilder()
                .setRequestorId(header.getRequestorId())
                .setReplyId(header.getReplyId())
                .setRaftGroupId(header.getRaftGroupId())
                .setSuccess(own.compareTo(TermIndex.valueOf(request.getCandidateLastEntry())) <= 0))
        .setTerm(node.getInfo().getCurrentTerm())
        .setLastEntry(own.toProto())
        .build();
  }

  static TermIndex lastEntry(RaftServer.Division node) {
    return Optional.ofNullable(node.getRaftLog().getLastEntryTermIndex())
        .or(() ->
            Optional.ofNullable(node.getStateMachine().getLatestSnapshot())
                .map(SnapshotInfo::getTermIndex))
        .orElse(TermIndex.INITIAL_VALUE);
  }

  /**
   * Ratis leaves its starting state only on a heartbeat. This one is of the node's own term, and
   * appends and commits nothing. The vote that follows ends that term, and with it the leader that
   * the heartbeat named.
   */
  private void wake(RaftServer.Division node, RequestVoteRequestProto request) throws IOException {
    long term = node.getInfo().getCurrentTerm();
    if (request.getCandidateTerm() > term) {
      RaftPeerId leader =
          Objects.requireNonNullElse(node.getInfo().getLeaderId(), candidate(request));
      var _ =
          server.appendEntries(
              AppendEntriesRequestProto.newBuilder()
                  .setServerRequest(
                      request.getServerRequest().toBuilder().setRequestorId(leader.toByteString()))
                  .setLeaderTerm(term)
                  .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                  .build());
      review();
    }
  }
}

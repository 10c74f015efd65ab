package dev.incumbent.cluster.engine.rpc;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * What peers ask of this node, over whichever connection. The library carries it out; what it does
 * not wait for is waited for here.
 *
 * <p>Threads: any.
 */
final class PeerRequests {

  private final RaftServer server;
  private final EntryReceiver entries;
  private final SnapshotReceiver snapshots;
  private final TransitionVoting voting;
  private volatile Optional<LeaderCommit> leaderCommit = Optional.empty();

  PeerRequests(
      RaftServer server,
      EntryReceiver entries,
      SnapshotReceiver snapshots,
      TransitionVoting voting) {
    this.server = server;
    this.entries = entries;
    this.snapshots = snapshots;
    this.voting = voting;
  }

  CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(AppendEntriesRequestProto request)
      throws IOException {
    if (leaderCommit.filter(it -> it.term() > request.getLeaderTerm()).isEmpty()) {
      leaderCommit = Optional.of(LeaderCommit.of(request, System.nanoTime()));
    }
    AppendEntriesRequestProto bounded = voting.holdBack(boundCommit(request));
    CompletableFuture<AppendEntriesReplyProto> reply =
        bounded.getEntriesCount() == 0 ? server.appendEntriesAsync(bounded) : entries.take(bounded);
    voting.review();
    return reply;
  }

  Optional<LeaderCommit> leaderCommit() {
    return leaderCommit;
  }

  /**
   * A request that does not name the entry before it says nothing of this log but what it brings.
   * The library would take one entry more for committed: with a heartbeat the log's first, even one
   * that nobody else has, and never replace it.
   */
  private static AppendEntriesRequestProto boundCommit(AppendEntriesRequestProto request) {
    if (request.hasPreviousLog()) {
      return request;
    }
    int count = request.getEntriesCount();
    long last = count == 0 ? RaftLog.INVALID_LOG_INDEX : request.getEntries(count - 1).getIndex();
    return request.toBuilder().setLeaderCommit(Math.min(request.getLeaderCommit(), last)).build();
  }

  /**
   * The library ignores the vote of a node whose log is empty, in case it has lost its disk. Here
   * such a node has a new id or does not start (S-11), so an empty log is one that never had an
   * entry, and its vote must count (L-2). The library counts a reply that names no last entry.
   */
  RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    RequestVoteReplyProto reply = voting.requestVote(request);
    // Early elections compare the last entries of all other logs, so those must stay.
    return reply.getLastEntry().getTerm() > 0 ? reply : reply.toBuilder().clearLastEntry().build();
  }

  StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return server.startLeaderElection(request);
  }

  InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    InstallSnapshotReplyProto reply = snapshots.take(request);
    voting.review();
    return reply;
  }
}

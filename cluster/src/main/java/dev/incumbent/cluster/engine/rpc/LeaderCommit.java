package dev.incumbent.cluster.engine.rpc;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;

/**
 * The commit index that a leader reported to this node.
 *
 * @param receivedNanos by {@link System#nanoTime}
 */
public record LeaderCommit(long term, long index, long receivedNanos) {
  /** The request's own {@code leaderCommit} is capped at what this follower has been sent. */
  static LeaderCommit of(AppendEntriesRequestProto request, long nowNanos) {
    long index = request.getLeaderCommit();
    for (CommitInfoProto node : request.getCommitInfosList()) {
      index = Math.max(index, node.getCommitIndex());
    }
    return new LeaderCommit(request.getLeaderTerm(), index, nowNanos);
  }
}

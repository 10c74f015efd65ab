package dev.incumbent.cluster.engine.rpc;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Makes a busy follower apply its entries in batches, by passing on the leader's commit index only
 * every 20 ms and with each heartbeat. Ratis would otherwise wake its apply thread just before each
 * reply. This does not delay storing or acknowledging an entry.
 *
 * <p>Threads: any. A race only passes on one more index.
 */
final class CommitPacer {
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private volatile long dueNanos = System.nanoTime();

  AppendEntriesRequestProto pace(AppendEntriesRequestProto request, long nowNanos) {
    if (request.getEntriesCount() > 0 && nowNanos - dueNanos < 0) {
      return request.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX).build();
    }
    dueNanos = nowNanos + PERIOD_NANOS;
    return request;
  }
}

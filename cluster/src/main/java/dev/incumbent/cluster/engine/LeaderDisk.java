package dev.incumbent.cluster.engine;

import java.time.Duration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Notices that a leader's disk does not answer.
 *
 * <p>The library commits nothing that the leader itself has not on disk, and nobody stands for
 * election as long as its heartbeats go on: such a disk would stop the whole cluster.
 *
 * <p>Threads: one.
 */
final class LeaderDisk {

  /** Far longer than a slow disk takes. */
  private static final int BOUND_REQUESTS = 5;

  private final long requestNanos;
  private boolean waiting;
  private long flushed;
  private long checkedNanos;
  private long waitedNanos;

  /**
   * @param requestTimeout how long a peer may take to answer
   */
  LeaderDisk(Duration requestTimeout) {
    this.requestNanos = requestTimeout.toNanos();
  }

  /** Whether entries have waited too long for it; true once, and then after another such time. */
  boolean hangs(RaftServer.Division node, long nowNanos) {
    RaftLog log = node.getRaftLog();
    TermIndex last = log.getLastEntryTermIndex();
    long index = log.getFlushIndex();
    boolean waits = node.getInfo().isLeader() && last != null && last.getIndex() > index;
    return hangs(waits, index, nowNanos);
  }

  /**
   * Counts only the time between two checks that both saw the same wait. A long gap between them is
   * a pause of this process, which the disk is not to blame for.
   */
  boolean hangs(boolean waits, long flushIndex, long nowNanos) {
    boolean same = waiting && waits && flushIndex == flushed;
    waitedNanos = same ? waitedNanos + Math.min(nowNanos - checkedNanos, requestNanos) : 0;
    waiting = waits;
    flushed = flushIndex;
    checkedNanos = nowNanos;
    boolean tooLong = waitedNanos > BOUND_REQUESTS * requestNanos;
    if (tooLong) {
      waitedNanos = 0;
    }
    return tooLong;
  }
}

package dev.incumbent.cluster.engine;

import dev.incumbent.cluster.engine.rpc.LeaderCommit;
import dev.incumbent.cluster.engine.rpc.PeerTransport;
import java.util.Optional;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Decides whether a node has caught up with its leader.
 *
 * <p>Under load a follower is always a few entries behind. So it counts as caught up if it has
 * applied everything that the leader reported as committed a moment ago: one second plus the
 * maximum election timeout.
 *
 * <p>Threads: any. It must be asked several times within that moment.
 */
final class CatchUp {
  private final long maxLagNanos;

  /** The report that the node works towards. Newer ones replace it only once it is applied. */
  private Optional<LeaderCommit> target = Optional.empty();

  /** The last report found to be applied. Its age is the node's lag. */
  private Optional<LeaderCommit> reached = Optional.empty();

  CatchUp(EngineTimings timings) {
    this.maxLagNanos = timings.electionTimeoutMax().plusSeconds(1).toNanos();
  }

  boolean isCaughtUp(RaftServer.Division node) {
    if (node.getInfo().isLeaderReady()) {
      return true;
    }
    TermIndex applied = node.getStateMachine().getLastAppliedTermIndex();
    return applied != null
        && PeerTransport.leaderCommit(node.getRaftServer())
            .filter(newest -> isCaughtUp(newest, applied, System.nanoTime()))
            .isPresent();
  }

  synchronized boolean isCaughtUp(LeaderCommit newest, TermIndex applied, long nowNanos) {
    boolean hasAll = applied.getIndex() >= newest.index();
    if (hasAll || target.isEmpty() || applied.getIndex() >= target.get().index()) {
      reached = hasAll ? Optional.of(newest) : target;
      target = Optional.of(newest);
    }
    boolean isNear = reached.isPresent() && nowNanos - reached.get().receivedNanos() <= maxLagNanos;
    // A new leader's commit index can be too low until an entry of its own term is committed.
    return applied.getTerm() >= newest.term() && (hasAll || isNear);
  }
}

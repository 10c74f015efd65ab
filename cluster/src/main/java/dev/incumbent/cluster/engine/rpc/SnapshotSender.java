package dev.incumbent.cluster.engine.rpc;

import java.io.IOException;
import java.util.Iterator;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.statemachine.SnapshotInfo;

/**
 * Sends a snapshot to a follower that needs more than the log has: piece by piece, each once the
 * last one was taken. It waits for no answer, so that heartbeats go on.
 *
 * <p>Threads: one.
 */
final class SnapshotSender {
  private static final System.Logger LOG = System.getLogger(SnapshotSender.class.getName());

  private final LogAppender appender;
  private final PeerRpc rpc;
  private final SnapshotInfo snapshot;
  private final Iterator<InstallSnapshotRequestProto> pieces;
  private Optional<CompletableFuture<InstallSnapshotReplyProto>> answer = Optional.empty();

  SnapshotSender(LogAppender appender, PeerRpc rpc, SnapshotInfo snapshot) {
    this.appender = appender;
    this.rpc = rpc;
    this.snapshot = snapshot;
    this.pieces =
        appender.newInstallSnapshotRequests(UUID.randomUUID().toString(), snapshot).iterator();
  }

  /**
   * Does what can be done now.
   *
   * @param onAnswer run when there is more to do
   * @return whether the follower needs more of it
   */
  boolean proceed(Runnable onAnswer) throws IOException {
    if (answer.isPresent()) {
      if (!answer.get().isDone()) {
        return true;
      }
      if (!isWanted(PeerRpc.await(answer.get()))) {
        return false;
      }
    }
    if (!pieces.hasNext()) {
      installed();
      return false;
    }
    appender.getFollower().updateLastRpcSendTime(false);
    CompletableFuture<InstallSnapshotReplyProto> next = rpc.install(pieces.next());
    answer = Optional.of(next);
    var unused = next.whenComplete((reply, error) -> onAnswer.run());
    return true;
  }

  /** Whether the next piece is. */
  private boolean isWanted(InstallSnapshotReplyProto reply) throws IOException {
    switch (reply.getResult()) {
      case SUCCESS, IN_PROGRESS -> {
        return true;
      }
      case NOT_LEADER -> appender.onFollowerTerm(reply.getTerm());
      // An answer got lost. This one does not say which snapshot the follower has: at least this.
      case ALREADY_INSTALLED -> installed();
      default -> throw new IOException("the follower replied " + reply.getResult());
    }
    return false;
  }

  private void installed() {
    FollowerInfo follower = appender.getFollower();
    follower.setSnapshotIndex(snapshot.getTermIndex().getIndex());
    follower.setAttemptedToInstallSnapshot();
    LOG.log(
        System.Logger.Level.INFO, "{0}: installed snapshot {1}", appender, snapshot.getTermIndex());
  }
}

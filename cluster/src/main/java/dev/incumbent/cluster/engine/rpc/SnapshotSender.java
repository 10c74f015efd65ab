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
 * Sends a snapshot to a follower that needs entries which the log no longer has. Each chunk is sent
 * once the previous one is acknowledged. It never blocks on a reply, so heartbeats continue.
 *
 * <p>Threads: not thread-safe.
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
   * Sends the next chunk if the previous one was acknowledged.
   *
   * @param onAnswer runs when a reply arrives or the call fails
   * @return whether the transfer is still in progress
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
    var _ = next.whenComplete((_, _) -> onAnswer.run());
    return true;
  }

  /** Handles a reply, and returns whether the follower wants the next chunk. */
  private boolean isWanted(InstallSnapshotReplyProto reply) throws IOException {
    switch (reply.getResult()) {
      case SUCCESS, IN_PROGRESS -> {
        return true;
      }
      case NOT_LEADER -> appender.onFollowerTerm(reply.getTerm());
      // An earlier reply was lost. The follower has this snapshot or a later one.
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

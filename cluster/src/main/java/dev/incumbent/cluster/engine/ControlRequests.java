package dev.incumbent.cluster.engine;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;

/**
 * Sends administrative requests to the local Ratis server: leadership transfers and snapshots.
 *
 * <p>Threads: one caller at a time, which Ratis may block briefly.
 */
final class ControlRequests {

  private static final System.Logger LOG = System.getLogger(ControlRequests.class.getName());

  private final RaftServer server;
  private final RaftServer.Division node;
  private final SnapshotWriter snapshots;
  private final ClientId clientId = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();

  ControlRequests(RaftServer server, RaftServer.Division node, SnapshotWriter snapshots) {
    this.server = server;
    this.node = node;
    this.snapshots = snapshots;
  }

  /**
   * Transfers leadership. Completes with whether the target became the leader, at the latest after
   * the timeout.
   *
   * <p>If a transfer fails before its timeout, Ratis never clears it, and rejects all writes for as
   * long as this node leads. The node therefore steps down, which causes an election.
   */
  CompletableFuture<Boolean> transfer(String target, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    return request(Optional.of(RaftPeerId.valueOf(target)), timeout)
        .thenApply(done -> {
          if (!done && System.nanoTime() - deadline < 0 && node.getInfo().isLeader()) {
            var _ = request(Optional.empty(), timeout);
          }
          return done;
        });
  }

  /** Asks Ratis to transfer leadership to the target, or to step down if there is none. */
  private CompletableFuture<Boolean> request(Optional<RaftPeerId> target, Duration timeout) {
    TransferLeadershipRequest request =
        new TransferLeadershipRequest(
            clientId,
            node.getId(),
            node.getMemberId().getGroupId(),
            calls.incrementAndGet(),
            target.orElse(null),
            timeout.toMillis());
    try {
      return server
          .transferLeadershipAsync(request)
          .handle((reply, error) -> error == null && reply.isSuccess());
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "The Raft leadership transfer failed", e);
      return CompletableFuture.completedFuture(false);
    }
  }

  /** Makes the apply thread call {@link SnapshotWriter#poll} soon, even if no entry is applied. */
  void askForSnapshot() {
    SnapshotManagementRequest request =
        SnapshotManagementRequest.newCreate(
            clientId,
            node.getId(),
            node.getMemberId().getGroupId(),
            calls.incrementAndGet(),
            TimeUnit.SECONDS.toMillis(1),
            1);
    var _ = server.snapshotManagementAsync(request).whenComplete(this::onAsked);
  }

  private void onAsked(RaftClientReply reply, Throwable error) {
    if (error == null && reply.isSuccess()) {
      snapshots.answerIfNothingNew(reply.getLogIndex());
    }
  }
}

package dev.incumbent.cluster.engine.rpc;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.RaftServer;

/**
 * Takes in a leader's snapshot, piece by piece.
 *
 * <p>The library is asked whether a piece is wanted, and told when the snapshot is complete; the
 * pieces do not go through it. It would write them while heartbeats and votes wait.
 *
 * <p>Threads: any; a piece waits for the one before it, also for one whose sender waits no longer.
 */
final class SnapshotReceiver {

  private final RaftServer server;
  private final EntryReceiver entries;
  private final TransportHooks hooks;

  SnapshotReceiver(RaftServer server, EntryReceiver entries, TransportHooks hooks) {
    this.server = server;
    this.entries = entries;
    this.hooks = hooks;
  }

  synchronized InstallSnapshotReplyProto take(InstallSnapshotRequestProto request)
      throws IOException {
    SnapshotChunkProto piece = request.getSnapshotChunk();
    // The leader's newest configuration may be uncommitted. The snapshot has its own.
    InstallSnapshotRequestProto empty =
        request.toBuilder()
            .clearLastRaftConfigurationLogEntryProto()
            .setSnapshotChunk(piece.toBuilder().clearFileChunks().setDone(false))
            .build();
    InstallSnapshotReplyProto reply = server.installSnapshot(empty);
    if (reply.getResult() != InstallSnapshotResult.SUCCESS) {
      return reply;
    }
    hooks.onPiece(piece);
    if (!piece.getDone()) {
      return reply;
    }
    reply = entries.replaceLog(empty, hooks.receivedConfiguration(piece));
    if (reply.getResult() == InstallSnapshotResult.SUCCESS) {
      hooks.beforeInstallReply();
    }
    return reply;
  }
}

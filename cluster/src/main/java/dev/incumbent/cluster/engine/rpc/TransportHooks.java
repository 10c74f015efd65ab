package dev.incumbent.cluster.engine.rpc;

import java.io.IOException;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;

/** What the transport needs of its engine. */
public interface TransportHooks {

  /** Syncs term and vote, if they changed; an exception stops the message. */
  void beforeMessage() throws IOException;

  /** Keeps a piece of a leader's snapshot; with the last one all of it is on disk. */
  void onPiece(SnapshotChunkProto piece) throws IOException;

  /** The Raft configuration in the snapshot that this piece has completed, if it has one. */
  Optional<LogEntryProto> receivedConfiguration(SnapshotChunkProto last) throws IOException;

  /** Syncs everything under the group's folder: a snapshot was installed. */
  void beforeInstallReply() throws IOException;

  /** This node leads and sends its log to the follower. */
  void onFollower(LeaderState leadership, FollowerInfo follower);
}

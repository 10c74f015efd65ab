package dev.incumbent.cluster.engine.rpc;

import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Lets the voters sync their votes while a candidate with a slow disk still syncs its own.
 *
 * <p>Each node syncs its vote's file and then the directory. Ratis starts to wait for votes after
 * the candidate's first sync, so the other three would run in series within one election timeout.
 * This class sends a copy of the vote request during that first sync, which leaves only one.
 *
 * <p>Guarantees: the reply to the copy is discarded. Ratis counts only the reply to its own
 * request, which is sent once the candidate's vote is durable, and answered once the voter's is
 * (S-8). To the voter, of any release, that is a repeated request. If the candidate crashes in
 * between, the term has no leader, as after a split vote.
 *
 * <p>Threads: any. The checks run on the timer.
 */
final class EarlyVotes {
  private static final System.Logger LOG = System.getLogger(EarlyVotes.class.getName());
  private static final long CHECK_MILLIS = 15;
  private static final int CHECKS = 5;

  private final RaftServer server;
  private final PeerTransport.Settings settings;
  private final Sender sender;
  private long sentTerm;

  /** Sends a request without waiting for its reply. */
  interface Sender {
    Future<byte[]> send(RequestVoteRequestProto request) throws IOException;
  }

  EarlyVotes(RaftServer server, PeerTransport.Settings settings, Sender sender) {
    this.sender = sender;
    this.server = server;
    this.settings = settings;
  }

  /** Called when this node may be about to start a term, which Ratis does not report. */
  void expectCampaign() {
    for (int i = 1; i <= CHECKS; i++) {
      var _ = settings.timer().schedule(this::check, i * CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void check() {
    try {
      RaftGroupId group = RaftGroupId.valueOf(settings.self().formation());
      RaftServer.Division node = server.getDivision(group);
      long term = node.getInfo().getCurrentTerm();
      long written = node.getRaftStorage().getMetadataFile().getMetadata().getTerm();
      if (term <= Math.max(written, sentTerm) || !node.getInfo().isCandidate()) {
        return;
      }
      sentTerm = term;
      settings.hooks().requireProgress();
      TermIndex last = TransitionVoting.lastEntry(node);
      var request = RequestVoteRequestProto.newBuilder().setCandidateTerm(term);
      var header = request.setCandidateLastEntry(last.toProto()).getServerRequestBuilder();
      header.setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString()));
      header.setRequestorId(node.getId().toByteString());
      for (RaftPeer peer : node.getRaftConf().getCurrentPeers()) {
        if (!peer.getId().equals(node.getId())) {
          header.setReplyId(peer.getId().toByteString());
          var _ = sender.send(request.build());
        }
      }
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot request votes early", e);
    }
  }
}

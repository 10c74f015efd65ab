package dev.incumbent.cluster.engine;

import dev.incumbent.threads.internal.ThreadStarts;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Starts an election immediately when the leader's process has exited.
 *
 * <p>It is an ordinary election that skips the timeout and the pre-vote. Peers vote as usual, and
 * only for a log that is at least as up to date as their own. Raft's safety does not depend on when
 * an election starts. Leader read leases would, so they are disabled.
 *
 * <p>All followers notice the exit at the same time. To avoid a split vote, the one with the most
 * up-to-date log campaigns first, with ties broken by id. Each of the others follows a little
 * later, unless there is a leader by then.
 *
 * <p>Threads: runs on the thread of the {@link LeaderProcessWatch}.
 */
final class QuickElection implements LeaderProcessWatch.Watcher {

  private static final System.Logger LOG = System.getLogger(QuickElection.class.getName());

  private final RaftServer server;
  private final RaftServer.Division node;
  private final PeerLogs logs;
  private final long turnMillis;

  /**
   * @param turnMillis how long a follower waits for its peers' replies, and then for each peer that
   *     is ahead of it
   */
  QuickElection(RaftServer server, RaftServer.Division node, long turnMillis) {
    this.server = server;
    this.node = node;
    this.logs = new PeerLogs(server, node);
    this.turnMillis = turnMillis;
  }

  /** Opens the connections and loads the code that an election will need. */
  @Override
  public void onUp(LeaderProcessWatch.Leader leader) {
    var _ = logs.ask(others(leader), turnMillis);
  }

  @Override
  public void onGone(LeaderProcessWatch processWatch, LeaderProcessWatch.Leader gone)
      throws InterruptedException {
    TermIndex own = logs.own();
    Map<String, TermIndex> found = logs.ask(others(gone), turnMillis);
    long before = found.entrySet().stream().filter(other -> goesBefore(other, own)).count();
    if (!processWatch.stillCurrentAfter(gone, before * turnMillis)
        || !node.getInfo().isFollower()) {
      return;
    }
    LOG.log(
        System.Logger.Level.DEBUG,
        "Node {0} starts an election: leader {1} of term {2} refuses connections",
        node.getId(),
        gone.id(),
        Long.toString(gone.term()));
    // Imitate a leadership transfer from the old leader to this node.
    StartLeaderElectionRequestProto request =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(PeerLogs.header(node, node.getId(), RaftPeerId.valueOf(gone.id())))
            .setLeaderLastEntry(own.toProto())
            .build();
    try {
      var _ = server.startLeaderElection(request);
    } catch (IOException e) {
      LOG.log(
          System.Logger.Level.DEBUG,
          "Cannot start an early election; waiting for the election timeout",
          e);
    }
  }

  private List<String> others(LeaderProcessWatch.Leader leader) {
    return node.getRaftConf().getCurrentPeers().stream()
        .map(peer -> peer.getId().toString())
        .filter(id -> !id.equals(leader.id()) && !id.equals(node.getId().toString()))
        .toList();
  }

  private boolean goesBefore(Map.Entry<String, TermIndex> other, TermIndex own) {
    int order = other.getValue().compareTo(own);
    return order > 0 || (order == 0 && other.getKey().compareTo(node.getId().toString()) < 0);
  }

  /**
   * Asks other voters for their last log entries.
   *
   * <p>It sends a pre-vote request, which commits no node to anything, and whose reply has the last
   * entry whether or not it is granted. Granting one resets the peer's election timer, however, so
   * repeated requests would prevent every election.
   *
   * <p>Threads: the caller blocks, and each request runs on a short-lived thread.
   */
  private static final class PeerLogs {

    private final RaftServer server;
    private final RaftServer.Division node;
    private final ThreadFactory threads;

    PeerLogs(RaftServer server, RaftServer.Division node) {
      this.server = server;
      this.node = node;
      this.threads = EngineThreads.factory(node.getId().toString(), "quick-election");
    }

    /** Returns this node's last entry, or the lowest possible value if its log is empty. */
    TermIndex own() {
      return Optional.ofNullable(node.getRaftLog().getLastEntryTermIndex())
          .orElse(TermIndex.INITIAL_VALUE);
    }

    /** Returns the last entries of the peers that reply in time. */
    Map<String, TermIndex> ask(List<String> peers, long boundMillis) {
      TermIndex own = own();
      long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(boundMillis);
      Map<String, CompletableFuture<Optional<TermIndex>>> asked = new TreeMap<>();
      for (String peer : peers) {
        CompletableFuture<Optional<TermIndex>> answer = new CompletableFuture<>();
        if (ThreadStarts.tries(
            threads.newThread(() -> answer.complete(askOne(peer, own)))::start)) {
          asked.put(peer, answer);
        }
      }
      Map<String, TermIndex> answers = new TreeMap<>();
      asked.forEach(
          (peer, answer) -> awaited(answer, endNanos).ifPresent(last -> answers.put(peer, last)));
      return answers;
    }

    private static Optional<TermIndex> awaited(
        CompletableFuture<Optional<TermIndex>> answer, long endNanos) {
      try {
        return answer.get(Math.max(0, endNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
      } catch (ExecutionException | TimeoutException _) {
        return Optional.empty();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        return Optional.empty();
      }
    }

    private Optional<TermIndex> askOne(String peer, TermIndex own) {
      RequestVoteRequestProto request =
          RequestVoteRequestProto.newBuilder()
              .setServerRequest(header(node, RaftPeerId.valueOf(peer), node.getId()))
              .setCandidateTerm(node.getInfo().getCurrentTerm())
              .setCandidateLastEntry(own.toProto())
              .setPreVote(true)
              .build();
      try {
        return Optional.of(
            TermIndex.valueOf(server.getServerRpc().requestVote(request).getLastEntry()));
      } catch (IOException | RuntimeException _) {
        return Optional.empty();
      }
    }

    static RaftRpcRequestProto header(
        RaftServer.Division node, RaftPeerId to, RaftPeerId inTheNameOf) {
      return RaftRpcRequestProto.newBuilder()
          .setRequestorId(inTheNameOf.toByteString())
          .setReplyId(to.toByteString())
          .setRaftGroupId(
              RaftGroupIdProto.newBuilder().setId(node.getMemberId().getGroupId().toByteString()))
          .build();
    }
  }
}

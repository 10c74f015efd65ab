package dev.incumbent.cluster.engine;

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
 * Stands for election at once when the leader's process is gone.
 *
 * <p>An ordinary election, only without waiting for the timeout and without asking first whether
 * others miss the leader too: they vote as always, and only for a log that has all theirs. Raft's
 * safety does not depend on when somebody stands. A leader's read leases would, and are off.
 *
 * <p>Survivors notice together. So that they do not all vote for themselves, the one whose log
 * reaches furthest (of equal ones the first by id) stands at once, and each next one a little
 * later, unless there is a leader by then.
 *
 * <p>Threads: the line's.
 */
final class QuickElection implements LeaderProcessWatch.Watcher {

  private static final System.Logger LOG = System.getLogger(QuickElection.class.getName());

  private final RaftServer server;
  private final RaftServer.Division node;
  private final PeerLogs logs;
  private final long turnMillis;

  /**
   * @param turnMillis how long a survivor waits for the others' answers, and then for each that
   *     goes before it
   */
  QuickElection(RaftServer server, RaftServer.Division node, long turnMillis) {
    this.server = server;
    this.node = node;
    this.logs = new PeerLogs(server, node);
    this.turnMillis = turnMillis;
  }

  /** Opens the connections and loads the code that will be needed. */
  @Override
  public void onUp(LeaderProcessWatch.Leader leader) {
    var unused = logs.ask(others(leader), turnMillis);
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
    // As if the leader had handed over to this node.
    StartLeaderElectionRequestProto request =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(PeerLogs.header(node, node.getId(), RaftPeerId.valueOf(gone.id())))
            .setLeaderLastEntry(own.toProto())
            .build();
    try {
      var unused = server.startLeaderElection(request);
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
   * Asks other voters how far their logs reach.
   *
   * <p>By a request for a pre-vote, whose reply carries the last entry whether it is granted or
   * not, and which binds nobody. But who grants it waits for another election timeout: asked again
   * and again, nobody would ever stand.
   *
   * <p>Threads: the caller waits, one short-lived thread a peer asks.
   */
  private static final class PeerLogs {

    private final RaftServer server;
    private final RaftServer.Division node;
    private final ThreadFactory threads;

    PeerLogs(RaftServer server, RaftServer.Division node) {
      this.server = server;
      this.node = node;
      this.threads = EngineThreads.factory(node.getId().toString(), "ask");
    }

    /** This node's own last entry; before everything if it has none. */
    TermIndex own() {
      return Optional.ofNullable(node.getRaftLog().getLastEntryTermIndex())
          .orElse(TermIndex.INITIAL_VALUE);
    }

    /** The last entries of those that answer within the bound. */
    Map<String, TermIndex> ask(List<String> peers, long boundMillis) {
      TermIndex own = own();
      long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(boundMillis);
      Map<String, CompletableFuture<Optional<TermIndex>>> asked = new TreeMap<>();
      for (String peer : peers) {
        CompletableFuture<Optional<TermIndex>> answer = new CompletableFuture<>();
        threads.newThread(() -> answer.complete(askOne(peer, own))).start();
        asked.put(peer, answer);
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
      } catch (ExecutionException | TimeoutException e) {
        return Optional.empty();
      } catch (InterruptedException e) {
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
      } catch (IOException | RuntimeException e) {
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

package dev.incumbent.cluster.members;

import dev.incumbent.cluster.engine.Engine;
import dev.incumbent.cluster.engine.EngineStatus;
import dev.incumbent.cluster.engine.RepeatBackoff;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.folder.FormedCluster.Member;
import java.util.List;
import java.util.Optional;

/**
 * Finds a successor for a Raft leader to which nothing can connect. Its heartbeats use connections
 * that it opens itself, so Raft would never replace it.
 *
 * <p>Each follower sends to the leader's client port once a second. The leader is unreachable if
 * neither a follower nor a client has sent anything for {@value #SILENT_CHECKS} checks. Counting
 * checks instead of time ignores a pause of this process.
 *
 * <p>A successor must answer on its own client port, or the role would rotate among nodes that
 * cannot reach each other. Such nodes must also be a majority, because the successor may not be
 * able to ask for this node's vote.
 *
 * <p>Threads: not thread-safe; {@link #successor} blocks.
 */
final class LeaderReachability {
  static final int SILENT_CHECKS = 3;

  private static final System.Logger LOG = System.getLogger("dev.incumbent.node");

  private final MemberHost host;
  private final MemberCalls calls;
  private final RepeatBackoff transfers = new RepeatBackoff();
  private final RepeatBackoff warnings = new RepeatBackoff();
  private long received;
  private long silentChecks;

  LeaderReachability(MemberHost host, MemberCalls calls) {
    this.host = host;
    this.calls = calls;
  }

  /** Returns the node to hand over to now, if any. Called about once a second. */
  Optional<Member> successor(Engine engine, FormedCluster group) throws InterruptedException {
    List<Member> others = group.members().stream().filter(it -> !it.equals(host.self())).toList();
    silentChecks = leadsInSilence(engine) && !others.isEmpty() ? silentChecks + 1 : 0;
    received = host.messagesReceived();
    if (silentChecks < SILENT_CHECKS) {
      return Optional.empty();
    }
    MemberSurvey survey = new MemberSurvey(host, calls);
    long committed = engine.status().log().committed();
    var replies = calls.probe(others.stream().map(Member::front).toList(), Optional.empty());
    List<Member> reachable =
        others.stream()
            .filter(it -> replies.get(it.front()) instanceof MemberMessage.Identity)
            .filter(it -> survey.has(engine, it, committed))
            .filter(it -> !survey.isSilent(engine, it, survey.silenceLimit()))
            .toList();
    if (!leadsInSilence(engine)) {
      return Optional.empty();
    }
    boolean moves = reachable.size() >= group.majority() && transfers.tryAcquire(System.nanoTime());
    if (moves || warnings.tryAcquire(System.nanoTime())) {
      LOG.log(
          System.Logger.Level.WARNING,
          "no node or client reaches this Raft leader at {0}; {1}. Check the firewall and that address",
          host.self().front(),
          moves ? "transferring Raft leadership" : "no reachable majority can take over now");
    }
    return moves ? Optional.of(reachable.getFirst()) : Optional.empty();
  }

  private boolean leadsInSilence(Engine engine) {
    return host.messagesReceived() == received
        && engine.status().role() == EngineStatus.Role.LEADER_READY
        && !engine.voters().isChanging();
  }
}

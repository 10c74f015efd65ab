package dev.incumbent.cluster.node;

import dev.incumbent.cluster.engine.Engine;
import dev.incumbent.cluster.engine.EngineListener;
import dev.incumbent.cluster.engine.EngineStatus;
import dev.incumbent.cluster.engine.MemberState;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.folder.RandomId;
import dev.incumbent.core.node.HostEvent;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Forwards the engine's events to the session host, and periodically checks for a quorum.
 *
 * <p>Threads: called on the engine's threads. Events reach the host on the loop, in order.
 */
final class EngineBridge implements EngineListener {
  private static final System.Logger LOG = System.getLogger("dev.incumbent.node");

  private final NodeServices services;
  private final NodeLoop loop;
  private final HostDriver host;
  private final Consumer<MemberState> onMembers;
  private final Consumer<Throwable> onFailure;
  private final QuorumWatch quorum;
  private final long periodNanos;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private boolean quorumReported;
  private Optional<String> leaderId = Optional.empty();
  private long leaderTerm;

  EngineBridge(
      NodeServices services,
      Consumer<MemberState> onMembers,
      Duration electionTimeoutMax,
      Consumer<Throwable> onFailure) {
    this.services = services;
    this.loop = services.loop();
    this.host = services.host();
    this.onMembers = onMembers;
    this.onFailure = onFailure;
    this.quorum = new QuorumWatch(electionTimeoutMax);
    this.periodNanos = QuorumWatch.periodNanos(electionTimeoutMax);
  }

  /**
   * Completes when this node leads and is ready, or has caught up with a leader, for the first
   * time.
   */
  CompletionStage<Void> ready() {
    return ready.minimalCompletionStage();
  }

  /** Starts the periodic quorum check. */
  void watch(Engine engine) {
    loop.execute(() -> checkQuorum(engine));
  }

  private void checkQuorum(Engine engine) {
    EngineStatus status = engine.status();
    boolean member = services.status().self().identity().get().isMember();
    boolean seen = quorum.sees(status.contact(), loop.now()) && member;
    if (seen != quorumReported) {
      quorumReported = seen;
      services.status().quorum(seen);
      host.deliverNow(new HostEvent.QuorumSeen(seen));
    }
    boolean follows = status.role() == EngineStatus.Role.FOLLOWER && status.leaderId().isPresent();
    boolean caughtUp = engine.isCaughtUp();
    services.status().counters().set(Node.CAUGHT_UP, caughtUp ? 1 : 0);
    if (seen && caughtUp && (follows || status.role() == EngineStatus.Role.LEADER_READY)) {
      ready.complete(null);
    }
    services.count();
    loop.at(loop.now() + periodNanos, () -> checkQuorum(engine));
  }

  /** The quorum check gives an idle loop a task, four times in each election timeout. */
  @Override
  public boolean hasProgressed() {
    return loop.hasProgressed();
  }

  @Override
  public void onLeaderReady(long term) {
    loop.execute(() -> {
      host.deliverNow(new HostEvent.BecameReady(term));
      // A majority has just committed, so the host assumes a quorum.
      quorum.contact(loop.now());
      quorumReported = true;
      services.status().quorum(true);
    });
  }

  @Override
  public void onLeaderLost() {
    LOG.log(Level.INFO, "no longer the Raft leader");
    host.deliver(new HostEvent.LostLeadership());
  }

  @Override
  public void onLeaderChanged(Optional<String> leaderNodeId, long term) {
    loop.execute(() -> {
      leaderId = leaderNodeId;
      leaderTerm = term;
      reportLeader();
    });
  }

  private void reportLeader() {
    FormedCluster group = services.status().self().group();
    Optional<FormedCluster.Member> leader =
        leaderId.flatMap(node -> group.member(RandomId.parse(node)));
    host.deliverNow(
        new HostEvent.LeaderKnown(leaderTerm, leader.map(member -> member.front().toString())));
    services.peers().leader(leader);
  }

  /** Handles a change of the stored member list, which may have lacked the leader's address. */
  void membersChanged() {
    loop.execute(() -> {
      host.deliverNow(NodeServices.members(services.status().self().group()));
      reportLeader();
    });
  }

  @Override
  public void onMembers(MemberState members) {
    onMembers.accept(members);
  }

  @Override
  public void onFailure(Throwable why) {
    onFailure.accept(why);
  }

  @Override
  public void onSnapshotFailed(Throwable why) {
    LOG.log(Level.WARNING, "cannot write a snapshot; the log keeps growing", why);
    services.status().counters().add("snapshots.failed", 1);
  }
}

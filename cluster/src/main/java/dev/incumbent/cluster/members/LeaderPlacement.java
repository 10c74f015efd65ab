package dev.incumbent.cluster.members;

import dev.incumbent.cluster.engine.Engine;
import dev.incumbent.cluster.engine.EngineStatus;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.folder.FormedCluster.Member;
import dev.incumbent.cluster.folder.RandomId;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Moves the Raft leadership, for an operator, to a preferred node, or off an unreachable one.
 *
 * <p>A preferred node asks the leader whenever it has followed it, caught up, for {@link #STABLE}.
 * A leader that agrees first tells all members, and each then rejects such requests for {@link
 * #INTERVAL}. So a preferred node that keeps crashing cannot cause more elections, although nothing
 * is stored. The interval also starts when an operator moves the leadership off a preferred node,
 * and when a leader hands over because of a fault of its own.
 *
 * <p>Threads: one calls {@link #check}, and one at a time {@link #move}. Both block.
 */
final class LeaderPlacement {
  static final Duration STABLE = Duration.ofSeconds(30);
  static final Duration INTERVAL = Duration.ofMinutes(5);

  private static final System.Logger LOG = System.getLogger("dev.incumbent.node");

  /** No lease is renewed during a transfer, so one that hangs must end well within a TTL. */
  private static final Duration TRANSFER_TIMEOUT = Duration.ofMillis(1_500);

  private static final Duration ASK_TIMEOUT = Duration.ofSeconds(10);

  private final MemberHost host;
  private final KnownMembers known;
  private final MemberCalls calls;
  private final MemberSurvey survey;
  private final LeaderReachability reachability;
  private volatile long heldUntilNanos = System.nanoTime();
  private volatile long nextMoveNanos = System.nanoTime();
  private long stableSinceNanos;
  private long term = -1;
  private String lastProblem = "";

  LeaderPlacement(MemberHost host, KnownMembers known, MemberCalls calls) {
    this.host = host;
    this.known = known;
    this.calls = calls;
    this.survey = new MemberSurvey(host, calls);
    this.reachability = new LeaderReachability(host, calls);
  }

  /** Rejects automatic transfers for the next {@link #INTERVAL}. */
  void hold() {
    heldUntilNanos = System.nanoTime() + INTERVAL.toNanos();
  }

  private void holdAll(FormedCluster group) throws InterruptedException {
    hold();
    var _ = calls.callAll(group.fronts(), new MemberMessage.HoldLeader());
  }

  /** Starts the automatic transfers and holds that are due. Called about once a second. */
  void check() throws InterruptedException {
    Optional<Engine> engine = host.engine();
    if (engine.isPresent()) {
      checkFaults(engine.get(), known.group().orElseThrow());
    }
    checkPreference();
  }

  private void checkFaults(Engine engine, FormedCluster group) throws InterruptedException {
    Optional<Member> successor = reachability.successor(engine, group);
    if ((successor.isPresent() && transfer(engine, successor.get())) || engine.pollDiskHandOver()) {
      holdAll(group);
    }
  }

  /** Asks for the leadership if this node is preferred and stable. */
  private void checkPreference() throws InterruptedException {
    Optional<EngineStatus> following =
        host.engine()
            .filter(it -> host.isPreferredLeader() && it.isCaughtUp() && !it.isDiskTooSlow())
            .map(Engine::status)
            .filter(it -> it.role() == EngineStatus.Role.FOLLOWER)
            .filter(it ->
                it.contact().ageNanos().orElse(Long.MAX_VALUE) < host.electionTimeout().toNanos());
    Optional<Member> leader =
        following
            .flatMap(EngineStatus::leaderId)
            .flatMap(id -> known.group().flatMap(it -> it.member(RandomId.parse(id))));
    if (leader.isEmpty() || following.orElseThrow().term() != term) {
      term = leader.isEmpty() ? -1 : following.orElseThrow().term();
      stableSinceNanos = System.nanoTime();
    } else if (System.nanoTime() - stableSinceNanos >= STABLE.toNanos()) {
      stableSinceNanos = System.nanoTime();
      ask(leader.get());
    }
  }

  private void ask(Member leader) throws InterruptedException {
    MemberMessage request = new MemberMessage.MoveLeader(host.self().front(), true, "automatic");
    String problem =
        calls.call(leader.front(), request, ASK_TIMEOUT) instanceof MemberMessage.Failed failed
                && failed.failure().code() != FailureCode.NOT_LEADER
            ? failed.failure().message()
            : "";
    if (!problem.isEmpty() && !problem.equals(lastProblem)) {
      LOG.log(
          Level.INFO,
          "this node is preferred, but {0} remains the Raft leader: {1}",
          leader.front(),
          problem);
    }
    lastProblem = problem;
  }

  /** Transfers the leadership from this node. Returns why it did not. */
  Optional<Failure> move(Engine engine, MemberMessage.MoveLeader request)
      throws InterruptedException {
    // Ratis does not cancel a transfer's timer, which would then fail this node's next transfer.
    TimeUnit.NANOSECONDS.sleep(nextMoveNanos - System.nanoTime());
    MemberChange change = new MemberChange(engine, host, known, calls);
    FormedCluster group = change.group();
    Optional<Member> target = group.memberAt(request.target());
    if (target.isEmpty()) {
      return Optional.of(
          Failure.of(
              FailureCode.NOT_FOUND,
              "%s is not a member: the members are %s"
                  .formatted(request.target(), group.fronts())));
    }
    if (engine.voters().isChanging()
        || engine.voters().state().pending().filter(change::isHalfDone).isPresent()) {
      return rejected("a membership change is not complete. Finish it first");
    }
    if (request.automatic() && host.isPreferredLeader()) {
      return rejected("it is preferred too");
    }
    if (request.automatic() && System.nanoTime() - heldUntilNanos < 0) {
      return rejected("the leadership was moved less than 5 minutes ago");
    }
    if (survey.take(engine, group).health().get(target.get()) != MemberList.Health.UP) {
      return rejected(
          request.target() + " is down or behind. Wait until 'member list' shows it as up");
    }
    if (request.automatic() || host.isPreferredLeader()) {
      holdAll(group);
    }
    return transfer(engine, target.get())
        ? Optional.empty()
        : Optional.of(
            Failure.of(
                FailureCode.UNAVAILABLE,
                request.target()
                    + " did not take over in time. List the members, and try again if it does not lead"));
  }

  private boolean transfer(Engine engine, Member target) {
    nextMoveNanos = System.nanoTime() + 2 * TRANSFER_TIMEOUT.toNanos();
    Optional<String> id = Optional.of(target.node().toString());
    return engine.transferLeadership(id, TRANSFER_TIMEOUT).toCompletableFuture().join();
  }

  private static Optional<Failure> rejected(String why) {
    return Optional.of(Failure.of(FailureCode.REJECTED, why));
  }
}

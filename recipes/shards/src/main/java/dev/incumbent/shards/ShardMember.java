package dev.incumbent.shards;

import dev.incumbent.election.StopSignal;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.shards.MemberReport.State;
import dev.incumbent.shards.ShardRoster.Slot;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One member of a group: reads the slots, joins, follows the assignment, and drains. Every event
 * leads to the same {@link #step}, which compares what is with what should be. It has no thread or
 * clock of its own: see {@link ShardHost}.
 *
 * <p>Threads: the methods that are not private by any thread, the rest on its loop.
 */
final class ShardMember {
  /** The first failures may be a brief outage that all members share. */
  private static final long FIRST_FAILING_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long MIN_FAILING_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long MAX_FAILING_NANOS = TimeUnit.MINUTES.toNanos(16);

  private static final long LATE_WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** A crash on a store leaves shards unowned for up to two TTLs. */
  private static final int WARN_TTLS = 3;

  private final ShardConfig config;
  private final ShardHost host;
  private final MemberSlots slots;
  private final ShardCandidacies candidacies;
  private final ShardAdmission admission;
  private final MemberHealth health;
  private final ObservedElections inheritable;

  /** The shards that no member serves, which are reported. */
  private final UnownedShards unowned;

  /** Those of them that no member is opening either, for which another member may be needed. */
  private final UnownedShards vacant;

  /** Advances whenever the owners may have changed, and terminates when this member stops. */
  private final Phaser steps = new Phaser(1);

  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  private volatile List<MemberReport> peers = List.of();

  private volatile ShardStatus status;
  private volatile Optional<String> error = Optional.empty();
  private volatile boolean suspended;

  private @Nullable ShardRoster roster;
  private long ttlNanos = TimeUnit.SECONDS.toNanos(5);
  private long rosterNanos;
  private long askedNanos;
  private long listedNanos;
  private long firstRosterNanos;

  /**
   * The reports of the first read that have this member's address, until each has changed or was
   * renewed. Such a member can be a dead process that this one has replaced, so it is no peer.
   */
  private List<MemberReport> predecessors = List.of();

  /** Never shrinks, because a slot that a rollback has removed can return. */
  private int usedSlots;

  /** The logged cause of an unreadable slot or shard, until a roster has been read. */
  private String unreadable = "";

  private boolean reading;
  private boolean readAgain;
  private boolean wanted;
  private CompletableFuture<Void> drained = CompletableFuture.completedFuture(null);
  private long drainNanos;
  private long failingNanos;
  private long failingUntilNanos;
  private long nextLateWarningNanos;
  private long nextInheritanceNanos;

  ShardMember(ShardConfig config, ShardHost host, AsyncShardWork work) {
    this.config = config;
    this.host = host;
    slots = new MemberSlots(config, host, () -> host.run(this::read));
    admission = new ShardAdmission(config, host, slots, this::read);
    health = new MemberHealth(config.group(), host);
    candidacies =
        new ShardCandidacies(config, host, work, admission::isAdmitted, it -> fail(it, true));
    inheritable = new ObservedElections(host, () -> {});
    unowned = new UnownedShards(host, config.group(), config.count());
    vacant = new UnownedShards(host, config.group(), config.count());
    status = new ShardStatus(0, 0, config.count(), Duration.ZERO, 0);
    failingUntilNanos = host.nanos();
    nextLateWarningNanos = failingUntilNanos;
    nextInheritanceNanos = failingUntilNanos;
    // Longer ago than any connected coordinator's minimum interval, which is a part of the TTL.
    askedNanos = failingUntilNanos - TimeUnit.HOURS.toNanos(1);
    host.onStep(this::step);
    host.run(this::poll);
  }

  ShardCandidacies candidacies() {
    return candidacies;
  }

  ShardStatus status() {
    return status;
  }

  /** Why this member can neither own nor route shards. */
  Stream<String> obstacles() {
    return Stream.concat(health.findProblem().stream(), admission.findConflict().stream());
  }

  /** Blocks, so it needs a host with the system's clock. */
  Optional<ShardOwner> awaitOwner(int shard, Predicate<ShardOwner> isWanted, Duration timeout)
      throws InterruptedException {
    long endNanos = host.nanos() + Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
    // The phase is read first, so that no step is missed.
    int phase = steps.getPhase();
    Optional<ShardOwner> owner = findOwner(shard, isWanted);
    try {
      while (owner.isEmpty() && phase >= 0) {
        phase =
            steps.awaitAdvanceInterruptibly(phase, endNanos - host.nanos(), TimeUnit.NANOSECONDS);
        owner = findOwner(shard, isWanted);
      }
      return owner;
    } catch (TimeoutException _) {
      return findOwner(shard, isWanted);
    }
  }

  Optional<ShardOwner> findOwner(int shard, Predicate<ShardOwner> isWanted) {
    return candidacies
        .find(shard)
        .map(_ -> new ShardOwner(config.member(), config.address()))
        .filter(isWanted)
        .or(() -> otherOwners(shard).filter(isWanted).findFirst());
  }

  /** More than one while a report is out of date. */
  Stream<ShardOwner> otherOwners(int shard) {
    return peers.stream().filter(it -> it.serves(shard)).map(MemberReport::asOwner);
  }

  void join() {
    host.run(() -> {
      wanted = true;
      drained.complete(null);
      health.start();
    });
  }

  void publishError(Optional<String> latest) {
    error = latest;
  }

  void setSuspended(boolean value) {
    suspended = value;
  }

  CompletableFuture<Void> stopped() {
    return stopped;
  }

  void giveUp(int shard) {
    host.run(() -> {
      if (candidacies.find(shard).isPresent()) {
        fail(shard, true);
        if (peers.stream().anyMatch(it -> it.state() == State.ACTIVE)) {
          candidacies.close(shard);
        }
      }
    });
  }

  CompletableFuture<Void> drain() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    host.run(() -> {
      if (wanted) {
        wanted = false;
        drained = new CompletableFuture<>();
        drainNanos = host.nanos();
      }
      var _ = drained.thenRun(() -> done.complete(null));
    });
    return done.applyToEither(stopped, _ -> null);
  }

  CompletableFuture<Void> close() {
    var _ = drain().thenRun(() -> host.run(this::stop));
    return stopped;
  }

  boolean isStopped() {
    return stopped.isDone();
  }

  private void stop() {
    try {
      candidacies.closeAll();
      admission.rest();
      inheritable.close();
      slots.close();
    } finally {
      peers = List.of();
      status = new ShardStatus(0, 0, config.count(), Duration.ZERO, candidacies.failures());
      host.stop();
      steps.forceTermination();
      stopped.complete(null);
    }
  }

  private void poll() {
    host.later(Math.min(ShardPace.POLL_NANOS, ttlNanos / 5), this::poll);
    if (host.nanos() - askedNanos >= host.minPollNanos()) {
      read();
    }
  }

  private void read() {
    readAgain = reading;
    if (reading) {
      return;
    }
    CompletableFuture<ShardRoster> answer =
        mustList()
            ? ShardRoster.read(config, host, admission.needsShards())
            : ShardRoster.reread(config, host, usedSlots);
    askedNanos = host.nanos();
    reading = true;
    host.after(
        answer,
        () -> {
          host.later(ShardPace.PAUSE_NANOS, this::readNext);
          if (answer.isCompletedExceptionally()) {
            var _ = answer.whenComplete((_, failure) -> readFailed(failure.getCause()));
          } else {
            unreadable = "";
            accept(answer.join());
          }
        });
  }

  /** Logs an unreadable slot or shard once. The client logs an outage itself. */
  private void readFailed(@Nullable Throwable failure) {
    if (failure instanceof ShardRoster.Incomplete it && !it.reason.equals(unreadable)) {
      unreadable = it.reason;
      ShardLoop.LOG.log(
          Level.WARNING,
          "Shard group ''{0}'' cannot assign its shards: {1}",
          config.group(),
          unreadable);
    }
  }

  /** A shard that seems to have no owner may belong to a member that only a listing shows. */
  private boolean mustList() {
    return !host.isStore()
        || roster == null
        || (slots.held().isPresent() && !admission.isAdmitted())
        || (vacant.count() > 0 && host.nanos() - listedNanos > ttlNanos);
  }

  private void readNext() {
    reading = false;
    if (readAgain) {
      read();
    }
  }

  private void accept(ShardRoster read) {
    rosterNanos = host.nanos();
    admission.accept(read, rosterNanos);
    firstRosterNanos = roster == null ? rosterNanos : firstRosterNanos;
    predecessors =
        read.slots().stream()
            .filter(it -> !it.hasRenewedWithin(read.askedNanos() - firstRosterNanos))
            .flatMap(it -> it.report().stream())
            .filter(it -> !it.address().isEmpty() && it.address().equals(config.address()))
            .filter(it -> roster == null || predecessors.contains(it))
            .toList();
    roster = read;
    usedSlots = Math.max(usedSlots, read.used());
    listedNanos = read.isListed() ? rosterNanos : listedNanos;
    read.slots().stream()
        .mapToLong(Slot::ttlMillis)
        .filter(it -> it > 0)
        .max()
        .ifPresent(it -> ttlNanos = TimeUnit.MILLISECONDS.toNanos(it));
    slots.observe(read);
  }

  private void step() {
    if (host.isClosed()) {
      stop();
      return;
    }
    long nowNanos = host.nanos();
    Optional<ShardRoster> current =
        Optional.ofNullable(roster).filter(_ -> nowNanos - rosterNanos < ttlNanos);
    // In this order, a shard that opens in between is not missed.
    BitSet opening = candidacies.opening();
    BitSet serving = candidacies.serving();
    opening.andNot(serving);
    measure(current, serving, opening, nowNanos);
    steps.arrive();
    current.ifPresent(it -> admission.reportConflict(it, wanted));
    health.step(nowNanos);
    try {
      if (health.isUnfit()) {
        candidacies.signalStop(StopSignal.Cause.UNHEALTHY);
        slots.leave();
      }
      if (wanted && !health.isUnfit()) {
        current.ifPresent(it -> admission.enter(it, nowNanos));
        current.ifPresent(it -> slots.reap(it, admission.isAdmitted()));
      } else {
        admission.rest();
        slots.stopReaping();
      }
      if (!admission.isAdmitted()
          || (!wanted && nowNanos - drainNanos > config.drainTimeout().toNanos())) {
        inheritable.close();
        candidacies.closeAll();
      } else {
        current.ifPresent(it -> follow(it, serving, opening, nowNanos));
      }
    } catch (UnavailableException _) {
      stop();
      return;
    }
    if (!wanted && candidacies.areClosed()) {
      slots.leave();
      if (slots.hasLeft()) {
        health.stop();
        drained.complete(null);
      }
    }
  }

  private void follow(ShardRoster read, BitSet serving, BitSet opening, long nowNanos) {
    // Until then, a predecessor whose work does not return can still be the cause.
    long stalledNanos = config.drainTimeout().toNanos() + WARN_TTLS * ttlNanos;
    vacant
        .longerThan(stalledNanos, nowNanos)
        .filter(it -> candidacies.candidateNanos(it, nowNanos) > stalledNanos)
        .findFirst()
        .ifPresent(it -> fail(it, false));
    State working = failingUntilNanos - nowNanos > 0 ? State.FAILING : State.ACTIVE;
    State state = wanted && !suspended ? working : State.DRAINING;
    MemberReport own = config.report(state, serving, opening);
    MemberSlots.Held slot = admission.slot();
    slots.publish(own, slot, error.or(candidacies::findError).or(candidacies::findSlowOpen));
    List<MemberReport> members = read.members(config, slot.number(), own);
    // All leaderships of a client share one lease, so the slot's stands for the shards' too.
    boolean isLate = slot.leadership().inJeopardy();
    if (candidacies.follow(members, own, !isLate) && isLate) {
      warnLate(nowNanos);
    }
    observeInheritable(members, own, nowNanos);
  }

  private void warnLate(long nowNanos) {
    if (nowNanos - nextLateWarningNanos >= 0) {
      nextLateWarningNanos = nowNanos + LATE_WARNING_NANOS;
      host.log(
          Level.WARNING,
          ("This member takes on no more shards of '%s' while its lease renewals are late. If this"
                  + " recurs, raise the TTL or reduce the load on the coordinator.")
              .formatted(config.group()));
    }
  }

  /**
   * Times the leases of the shards that it would get if any one member failed, so that the repair
   * takes one TTL. The set changes only while every shard has an owner, and at most once per poll.
   */
  private void observeInheritable(List<MemberReport> members, MemberReport own, long nowNanos) {
    boolean isComplete =
        members.stream().mapToInt(it -> it.shards().cardinality()).sum() == config.count();
    if (host.isStore()
        && host.minPollNanos() == 0
        && isComplete
        && nowNanos - nextInheritanceNanos >= 0) {
      nextInheritanceNanos = nowNanos + ShardPace.POLL_NANOS;
      BitSet shards = ShardAssignment.inheritable(config.count(), members, own);
      inheritable.follow(shards.stream().mapToObj(config::shardElection));
    }
  }

  /**
   * Leaves new shards to the others, for twice as long if the last such time is recent.
   *
   * @param hasStarted whether the work fails; otherwise it cannot start
   */
  private void fail(int shard, boolean hasStarted) {
    long nowNanos = host.nanos();
    if (failingUntilNanos - nowNanos > 0) {
      return;
    }
    boolean isRecent = failingNanos > 0 && nowNanos - failingUntilNanos < MAX_FAILING_NANOS;
    long grownNanos = isRecent ? Math.min(2 * failingNanos, MAX_FAILING_NANOS) : 0;
    failingNanos =
        hasStarted && !isRecent ? FIRST_FAILING_NANOS : Math.max(grownNanos, MIN_FAILING_NANOS);
    String why = hasStarted ? "its work keeps failing" : "it cannot start its work";
    failingUntilNanos = nowNanos + failingNanos;
    host.log(
        Level.WARNING,
        ("This member cannot serve shard %s of '%s', because %s. For %s s, other members take"
                + " that shard and all new ones, if they can.")
            .formatted(shard, config.group(), why, TimeUnit.NANOSECONDS.toSeconds(failingNanos)));
  }

  private void measure(
      Optional<ShardRoster> current, BitSet serving, BitSet opening, long nowNanos) {
    List<MemberReport> others =
        current.stream()
            .flatMap(it -> it.peers(config))
            .flatMap(it -> it.report().stream())
            .toList();
    BitSet owned = (BitSet) serving.clone();
    BitSet held = (BitSet) opening.clone();
    for (MemberReport other : others) {
      other.shards().stream().filter(other::serves).forEach(owned::set);
      held.or(other.shards());
    }
    boolean hasConflict = current.filter(it -> !it.conflicts(config).isEmpty()).isPresent();
    if (hasConflict) {
      // The keys are served, under the other count.
      owned.set(0, config.count());
    }
    held.or(owned);
    vacant.update(held, nowNanos);
    unowned.update(owned, nowNanos);
    unowned.log(
        WARN_TTLS * ttlNanos,
        nowNanos,
        current.isEmpty()
            ? "This member cannot read the coordinator, so other members may own them."
            : unowned.count() > vacant.count()
                ? "Some are waiting for onOpen to return on their member."
                : "Look for failed work or claims in the members' logs, and for paused elections.");
    peers = others.stream().filter(it -> !predecessors.contains(it)).toList();
    status =
        new ShardStatus(
            others.size() + (slots.held().isPresent() ? 1 : 0),
            serving.cardinality(),
            unowned.count(),
            unowned.longest(nowNanos),
            candidacies.failures());
  }
}

package dev.incumbent.shards;

import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.shards.MemberReport.State;
import dev.incumbent.shards.ShardRoster.Slot;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One member of a group: reads the slots, joins, follows the assignment, and drains. Every event
 * leads to the same {@link #step}, which compares what is with what should be.
 *
 * <p>Threads: the methods that are not private by any thread, the rest on its loop.
 */
final class ShardMember {
  /** Members that keep arriving hold up the first assignment for at most this many delays. */
  private static final int MAX_INITIAL_DELAYS = 5;

  private static final long MIN_FAILING_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long MAX_FAILING_NANOS = TimeUnit.MINUTES.toNanos(16);

  /** A crash on a store leaves shards unowned for up to two TTLs. */
  private static final int WARN_TTLS = 3;

  private final ShardConfig config;
  private final ShardLoop loop;
  private final MemberSlots slots;
  private final ShardCandidacies candidacies;
  private final UnownedShards unowned;
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  private volatile List<MemberReport> peers = List.of();
  private volatile ShardStatus status;

  /** The slot under which it has checked that all members have its count. */
  private volatile Optional<MemberSlots.Held> admitted = Optional.empty();

  private @Nullable ShardRoster roster;
  private long ttlNanos = TimeUnit.SECONDS.toNanos(5);
  private long rosterNanos;
  private long membershipNanos;
  private boolean reading;
  private boolean readAgain;
  private boolean wanted;
  private CompletableFuture<Void> drained = CompletableFuture.completedFuture(null);
  private long drainNanos;
  private long failingNanos;
  private long failingUntilNanos = System.nanoTime();
  private int loggedCount;

  ShardMember(ShardConfig config, AsyncShardWork work) {
    this.config = config;
    loop = new ShardLoop(config.group(), this::step);
    slots = new MemberSlots(config, loop, () -> loop.run(this::read));
    candidacies =
        new ShardCandidacies(
            config, loop, work, this::isAdmitted, it -> fail(it, "its work keeps failing"));
    unowned = new UnownedShards(config.group(), config.count());
    status = new ShardStatus(0, 0, config.count(), Duration.ZERO, 0);
    loop.run(this::poll);
  }

  ShardCandidacies candidacies() {
    return candidacies;
  }

  ShardStatus status() {
    return status;
  }

  Optional<ShardOwner> findOtherOwner(int shard) {
    return peers.stream()
        .filter(it -> it.shards().get(shard))
        .findFirst()
        .map(MemberReport::asOwner);
  }

  void join() {
    loop.run(
        () -> {
          wanted = true;
          drained.complete(null);
        });
  }

  void giveUp(int shard) {
    loop.run(
        () -> {
          if (candidacies.find(shard).isPresent()) {
            fail(shard, "its work keeps failing");
            if (peers.stream().anyMatch(it -> it.state() == State.ACTIVE)) {
              candidacies.close(shard);
            }
          }
        });
  }

  CompletableFuture<Void> drain() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    loop.run(
        () -> {
          if (wanted) {
            wanted = false;
            drained = new CompletableFuture<>();
            drainNanos = System.nanoTime();
          }
          var unused = drained.thenRun(() -> done.complete(null));
        });
    return done.applyToEither(stopped, it -> null);
  }

  CompletableFuture<Void> close() {
    var unused = drain().thenRun(() -> loop.run(this::stop));
    return stopped;
  }

  boolean isStopped() {
    return stopped.isDone();
  }

  private void stop() {
    try {
      candidacies.closeAll();
      slots.close();
    } finally {
      peers = List.of();
      status = new ShardStatus(0, 0, config.count(), Duration.ZERO, candidacies.failures());
      loop.stop();
      stopped.complete(null);
    }
  }

  private boolean isAdmitted() {
    return admitted.isPresent() && admitted.equals(slots.held());
  }

  private void poll() {
    loop.later(Math.min(ShardLoop.POLL_NANOS, ttlNanos / 5), this::poll);
    read();
  }

  private void read() {
    readAgain = reading;
    if (reading) {
      return;
    }
    CompletableFuture<ShardRoster> answer = ShardRoster.read(config);
    reading = true;
    loop.after(
        answer,
        () -> {
          loop.later(ShardLoop.PAUSE_NANOS, this::readNext);
          // The client logs an outage itself.
          if (!answer.isCompletedExceptionally()) {
            accept(answer.join());
          }
        });
  }

  private void readNext() {
    reading = false;
    if (readAgain) {
      read();
    }
  }

  private void accept(ShardRoster read) {
    rosterNanos = System.nanoTime();
    if (roster == null || roster.peers(config).count() != read.peers(config).count()) {
      membershipNanos = rosterNanos;
    }
    roster = read;
    read.slots().stream()
        .mapToLong(Slot::ttlMillis)
        .filter(it -> it > 0)
        .max()
        .ifPresent(it -> ttlNanos = TimeUnit.MILLISECONDS.toNanos(it));
    slots.observe(read);
  }

  private void step() {
    if (config.incumbent().coordinator().health().state() == CoordinatorHealth.State.CLOSED) {
      stop();
      return;
    }
    long nowNanos = System.nanoTime();
    Optional<ShardRoster> current =
        Optional.ofNullable(roster).filter(it -> nowNanos - rosterNanos < ttlNanos);
    BitSet serving = candidacies.serving();
    measure(current, serving, nowNanos);
    try {
      if (wanted) {
        current.ifPresent(it -> enter(it, nowNanos));
      }
      if (!isAdmitted() || (!wanted && nowNanos - drainNanos > config.drainTimeout().toNanos())) {
        candidacies.closeAll();
      } else {
        current.ifPresent(it -> follow(it, serving, nowNanos));
      }
    } catch (UnavailableException closedIncumbent) {
      stop();
      return;
    }
    if (!wanted && candidacies.areClosed()) {
      slots.leave();
      if (slots.hasLeft()) {
        drained.complete(null);
      }
    }
  }

  /**
   * Takes a slot, and admits this member once a read that began after the grant shows no other
   * count. Of two members that join at the same time, at least one sees the other (H-3).
   */
  private void enter(ShardRoster read, long nowNanos) {
    slots.reap(read);
    if (isAdmitted()) {
      return;
    }
    List<Slot> conflicts = read.conflicts(config);
    logConflict(conflicts);
    MemberSlots.Held slot = slots.held().orElse(null);
    if (slot == null) {
      if (slots.mayTake(read) && conflicts.isEmpty()) {
        read.findFreeSlot().ifPresent(it -> slots.take(it, report(State.JOINING, new BitSet())));
      }
    } else if (conflicts.stream().anyMatch(it -> precedes(it, slot))) {
      slots.leave();
    } else if (conflicts.isEmpty() && read.askedNanos() - slot.sinceNanos() > 0) {
      long waitedNanos = nowNanos - slot.sinceNanos();
      long delayNanos = config.initialDelay().toNanos();
      if (peers.stream().anyMatch(it -> it.state() != State.JOINING)
          || Math.min(waitedNanos, nowNanos - membershipNanos) > delayNanos
          || waitedNanos > MAX_INITIAL_DELAYS * delayNanos) {
        admitted = Optional.of(slot);
      }
    }
  }

  private static boolean precedes(Slot other, MemberSlots.Held own) {
    return other.report().orElseThrow().state() != State.JOINING || other.number() < own.number();
  }

  private void logConflict(List<Slot> conflicts) {
    Optional<MemberReport> other = conflicts.stream().findFirst().flatMap(Slot::report);
    if (other.isPresent() && other.get().count() != loggedCount) {
      ShardLoop.LOG.log(
          config.expects(other.get()) ? Level.INFO : Level.ERROR,
          config.countConflict(other.get())
              + " This member owns nothing until all members with that count have left.");
    }
    loggedCount = other.map(MemberReport::count).orElse(0);
  }

  private void follow(ShardRoster read, BitSet serving, long nowNanos) {
    // Until then, a predecessor whose work does not return can still be the cause.
    long stalledNanos = config.drainTimeout().toNanos() + WARN_TTLS * ttlNanos;
    unowned
        .longerThan(stalledNanos, nowNanos)
        .filter(it -> candidacies.candidateNanos(it, nowNanos) > stalledNanos)
        .findFirst()
        .ifPresent(it -> fail(it, "it cannot start its work"));
    State working = failingUntilNanos - nowNanos > 0 ? State.FAILING : State.ACTIVE;
    MemberReport own = report(wanted ? working : State.DRAINING, serving);
    slots.publish(own);
    candidacies.follow(read.members(config, admitted.orElseThrow().number(), own), own);
  }

  private MemberReport report(State state, BitSet shards) {
    return new MemberReport(config.member(), config.count(), state, shards, config.address());
  }

  /** Leaves new shards to the others, for twice as long if the last such time is recent. */
  private void fail(int shard, String why) {
    long nowNanos = System.nanoTime();
    if (failingUntilNanos - nowNanos > 0) {
      return;
    }
    boolean isRecent = failingNanos > 0 && nowNanos - failingUntilNanos < MAX_FAILING_NANOS;
    failingNanos = isRecent ? Math.min(2 * failingNanos, MAX_FAILING_NANOS) : MIN_FAILING_NANOS;
    failingUntilNanos = nowNanos + failingNanos;
    ShardLoop.LOG.log(
        Level.WARNING,
        ("This member cannot serve shard %d of '%s', because %s. For %d min, other members take"
                + " that shard and all new ones, if they can.")
            .formatted(shard, config.group(), why, TimeUnit.NANOSECONDS.toMinutes(failingNanos)));
  }

  private void measure(Optional<ShardRoster> current, BitSet serving, long nowNanos) {
    List<MemberReport> others =
        current.stream()
            .flatMap(it -> it.peers(config))
            .flatMap(it -> it.report().stream())
            .toList();
    BitSet owned = (BitSet) serving.clone();
    others.forEach(it -> owned.or(it.shards()));
    boolean hasConflict = current.filter(it -> !it.conflicts(config).isEmpty()).isPresent();
    if (hasConflict) {
      // The keys are served, under the other count.
      owned.set(0, config.count());
    }
    unowned.update(owned, nowNanos);
    unowned.log(
        WARN_TTLS * ttlNanos,
        nowNanos,
        current.isEmpty()
            ? "This member cannot read the coordinator, so other members may own them."
            : "Look for failed work or claims in the members' logs, and for paused elections.");
    peers = others;
    status =
        new ShardStatus(
            others.size() + (slots.held().isPresent() ? 1 : 0),
            serving.cardinality(),
            unowned.count(),
            unowned.longest(nowNanos),
            candidacies.failures());
  }
}

package dev.incumbent.shards;

import dev.incumbent.election.Elections.Listed;
import dev.incumbent.shards.MemberReport.State;
import dev.incumbent.shards.ShardRoster.Slot;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;

/**
 * Decides when a member may start work, so that two shard counts never run together (H-3).
 *
 * <p>The member takes a slot, and then needs a listing that began after the grant and shows no slot
 * with another count. Of two members that join at the same time, at least one sees the other.
 *
 * <p>That is enough beside an admitted member. The first member of a count must also outwait the
 * previous one, whose slots can end before its shards do: by a suspicion, a revocation or fast
 * failover. It needs a read that shows no shard held under another count, and that began a TTL
 * after it noticed the last unclean end of such a slot or shard. By then, no former member can
 * still consider its slot valid and start a shard that the read missed.
 *
 * <p>Threads: {@link #isAdmitted} and {@link #findConflict} by any thread, the rest on the member's
 * loop.
 */
final class ShardAdmission {
  /** Members that keep arriving hold up the first assignment for at most this many delays. */
  private static final int MAX_INITIAL_DELAYS = 5;

  private final ShardConfig config;
  private final ShardHost host;
  private final MemberSlots slots;
  private final Runnable read;
  private final FormerLeases formerSlots;
  private final FormerLeases formerShards;
  private final CleanupCandidacies cleanups;
  private final ObservedElections observed;

  /** The slot under which it was admitted. */
  private volatile Optional<MemberSlots.Held> admitted = Optional.empty();

  private volatile Optional<String> conflict = Optional.empty();
  private boolean needsShards;
  private long peerCount = -1;
  private long membershipNanos;
  private int loggedCount;
  private boolean loggedWait;

  /**
   * @param read requests a read now
   */
  ShardAdmission(ShardConfig config, ShardHost host, MemberSlots slots, Runnable read) {
    this.config = config;
    this.host = host;
    this.slots = slots;
    this.read = read;
    formerSlots = new FormerLeases(config);
    formerShards = new FormerLeases(config);
    cleanups = new CleanupCandidacies(host, ShardHost.Role.SHARD_CLEANUP);
    observed = new ObservedElections(host, () -> {});
  }

  boolean isAdmitted() {
    Optional<MemberSlots.Held> slot = admitted;
    return slot.isPresent() && slot.equals(slots.held());
  }

  /** The slot under which it was last admitted. */
  MemberSlots.Held slot() {
    return admitted.orElseThrow();
  }

  /** Whether the next read must include the shards' elections. */
  boolean needsShards() {
    return needsShards;
  }

  /** Takes in every read, once. */
  void accept(ShardRoster roster, long nowNanos) {
    long count = roster.peers(config).count();
    if (count != peerCount) {
      peerCount = count;
      membershipNanos = nowNanos;
    }
    var own = roster.holders(config.member());
    formerSlots.update(roster.slots().stream().map(Slot::listed).toList(), own, nowNanos);
    roster.shards().ifPresent(it -> formerShards.update(it, own, nowNanos));
  }

  /** Takes the next step towards admission. */
  void enter(ShardRoster roster, long nowNanos) {
    if (isAdmitted()) {
      return;
    }
    List<Slot> conflicts = roster.conflicts(config);
    MemberSlots.Held slot = slots.held().orElse(null);
    if (slot != null && conflicts.isEmpty() && roster.askedNanos() - slot.sinceNanos() > 0) {
      if (roster.isListed()
          && (roster.hasAdmittedPeer(config)
              || (hasWaitedForPeers(slot, nowNanos) && outwait(roster)))) {
        admitted = Optional.of(slot);
        rest();
      }
      return;
    }
    rest();
    if (slot == null && slots.mayTake(roster) && conflicts.isEmpty()) {
      MemberReport joining =
          MemberReport.joining(config.member(), config.count(), config.address());
      roster.findFreeSlot().ifPresent(it -> slots.take(it, joining));
    } else if (slot != null && conflicts.stream().anyMatch(it -> precedes(it, slot))) {
      slots.leave();
    }
  }

  /** Stops following the shards of another count. */
  void rest() {
    needsShards = false;
    loggedWait = false;
    cleanups.closeAll();
    observed.close();
  }

  private boolean hasWaitedForPeers(MemberSlots.Held slot, long nowNanos) {
    long waitedNanos = nowNanos - slot.sinceNanos();
    long delayNanos = config.initialDelay().toNanos();
    return needsShards
        || Math.min(waitedNanos, nowNanos - membershipNanos) > delayNanos
        || waitedNanos > MAX_INITIAL_DELAYS * delayNanos;
  }

  /** Returns whether no member with another count can work any more. */
  private boolean outwait(ShardRoster roster) {
    if (!needsShards) {
      needsShards = true;
      read.run();
    }
    if (roster.shards().isEmpty() || roster.holders(config.member()).isEmpty()) {
      return false;
    }
    List<Listed> held = roster.shards().get().stream().filter(formerShards::isHeld).toList();
    long ttlNanos = Math.max(formerSlots.ttlNanos(), formerShards.ttlNanos());
    if (held.isEmpty()
        && formerSlots.hadPassed(roster.askedNanos(), ttlNanos)
        && formerShards.hadPassed(roster.askedNanos(), ttlNanos)) {
      return true;
    }
    if (host.isStore()) {
      List<String> names = held.stream().map(it -> it.view().election().value()).toList();
      observed.follow(names.stream());
      cleanups.follow(names, roster.askedNanos());
    }
    if (!loggedWait) {
      loggedWait = true;
      host.log(
          Level.INFO,
          ("A former member of '%s' may still work with another shard count. This member owns"
                  + " nothing until that member's leases have passed.")
              .formatted(config.group()));
    }
    return false;
  }

  private static boolean precedes(Slot other, MemberSlots.Held own) {
    return other.report().orElseThrow().state() != State.JOINING || other.number() < own.number();
  }

  /** The conflict with another count, unless that is the expected previous one. */
  Optional<String> findConflict() {
    return conflict;
  }

  /**
   * A member that does not join reports one too, because it maps keys to the wrong shards. It
   * ignores members that are not at work, whose count may be the wrong one.
   */
  void reportConflict(ShardRoster roster, boolean joins) {
    Optional<MemberReport> other =
        roster.conflicts(config).stream()
            .filter(it -> !isAdmitted() && (joins || !it.isSuspect()))
            .flatMap(it -> it.report().stream())
            .filter(it -> joins || it.state() != State.JOINING)
            .findFirst();
    Optional<String> text =
        other.map(it ->
            config.countConflict(it)
                + (joins
                    ? " This member owns nothing until all members with that count have left."
                    : " This member cannot route keys to their owners. Use the same count."));
    boolean isExpected = other.filter(config::expects).isPresent();
    conflict = text.filter(_ -> !isExpected);
    if (other.isPresent() && other.get().count() != loggedCount) {
      host.log(isExpected ? Level.INFO : joins ? Level.ERROR : Level.WARNING, text.orElseThrow());
    }
    loggedCount = other.map(MemberReport::count).orElse(0);
  }
}

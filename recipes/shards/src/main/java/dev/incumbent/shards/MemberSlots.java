package dev.incumbent.shards;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Leadership;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A member's part in the slot elections: it holds one and publishes its report there, observes the
 * others, and frees those of dead members.
 *
 * <p>Threads: {@link #held} by any thread, the rest on the member's loop.
 */
final class MemberSlots {
  /** A slot that this member was granted at {@code sinceNanos}. */
  record Held(int number, Leadership leadership, long sinceNanos) {}

  /** Each member waits in every other's slot, which is quadratic, up to this size of the group. */
  private static final int MAX_STANDBY_MEMBERS = 8;

  private final ShardConfig config;
  private final ShardHost host;
  private final Runnable changed;
  private final CleanupCandidacies cleanups;
  private final ObservedElections observed;
  private volatile Optional<Held> held = Optional.empty();
  private @Nullable Candidacy candidacy;
  private Bytes published = Bytes.EMPTY;
  private boolean publishing;
  private volatile boolean leaving;
  private boolean left;
  private long finishedNanos;

  /**
   * @param changed called on any thread when the slots are worth reading again
   */
  MemberSlots(ShardConfig config, ShardHost host, Runnable changed) {
    this.config = config;
    this.host = host;
    this.changed = changed;
    cleanups = new CleanupCandidacies(host, ShardHost.Role.SLOT_CLEANUP);
    observed = new ObservedElections(host, changed);
    finishedNanos = host.nanos() - 1;
  }

  /** The slot, while its lease is valid. */
  Optional<Held> held() {
    return held.filter(it -> !leaving && it.leadership().stopSignal().cause().isEmpty());
  }

  /** Whether it has no slot, and the read is newer than its last attempt to get one. */
  boolean mayTake(ShardRoster roster) {
    return candidacy == null && roster.askedNanos() - finishedNanos > 0;
  }

  boolean hasLeft() {
    return candidacy == null || left;
  }

  /** Tries a slot. If another member is faster, this one is outside again soon. */
  void take(int number, MemberReport report) {
    Bytes metadata = report.metadata(0);
    leaving = false;
    Candidacy begun =
        host.campaign(
            ShardHost.Role.SLOT,
            config.slotPrefix() + number,
            metadata,
            leadership -> {
              held = Optional.of(new Held(number, leadership, host.nanos()));
              changed.run();
              return leadership.stopSignal().asStage();
            });
    candidacy = begun;
    published = metadata;
    left = false;
    host.after(
        begun.finished(),
        () -> {
          candidacy = null;
          finishedNanos = host.nanos() + ShardPace.denialPauseNanos(begun);
          held = Optional.empty();
          changed.run();
        });
  }

  void leave() {
    if (candidacy != null && !leaving) {
      leaving = true;
      host.after(host.close(candidacy), () -> left = leaving);
    }
  }

  /** One update at a time, with a pause after it, because each makes every member read. */
  void publish(MemberReport report, Held slot, Optional<String> error) {
    if (publishing || leaving || candidacy == null) {
      return;
    }
    Bytes metadata = report.metadata(slot.leadership().token().value(), error);
    if (!metadata.equals(published)) {
      publishing = true;
      Candidacy updated = candidacy;
      CompletableFuture<Void> stored = updated.updateMetadata(metadata).toCompletableFuture();
      host.after(
          stored,
          () -> {
            boolean isKnown = !stored.isCompletedExceptionally() && updated.equals(candidacy);
            published = isKnown ? metadata : Bytes.EMPTY;
            host.later(ShardPace.PAUSE_NANOS, () -> publishing = false);
          });
    }
  }

  /**
   * Observes every slot that was ever used, and the next one. On a store this also makes the client
   * time each member's renewals on its own clock.
   */
  void observe(ShardRoster roster) {
    int wanted = Math.min(roster.used() + 1, ShardRoster.MAX_SLOTS);
    observed.follow(IntStream.range(0, wanted).mapToObj(it -> config.slotPrefix() + it));
  }

  /**
   * Frees the slots of dead members. With fast failover it also waits in those of live ones: only a
   * client that has seen a process hold its liveness lock can detect its crash (L-1).
   */
  void reap(ShardRoster roster, boolean isAdmitted) {
    List<Integer> peers = roster.peers(config).map(ShardRoster.Slot::number).toList();
    boolean standsBy = isAdmitted && host.hasFastFailover() && peers.size() < MAX_STANDBY_MEMBERS;
    List<String> elections =
        roster.slots().stream()
            .filter(it -> it.isOverdue() || (standsBy && peers.contains(it.number())))
            .filter(
                slot -> slot.report().stream().noneMatch(it -> it.member().equals(config.member())))
            .map(it -> config.slotPrefix() + it.number())
            .toList();
    cleanups.follow(elections, roster.askedNanos());
  }

  void stopReaping() {
    cleanups.closeAll();
  }

  void close() {
    leave();
    cleanups.closeAll();
    observed.close();
  }
}

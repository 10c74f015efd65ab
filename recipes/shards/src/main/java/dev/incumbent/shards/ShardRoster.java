package dev.incumbent.shards;

import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Elections.Listed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The slots of a group as one read showed them.
 *
 * <p>On a store, a member reads the slots that it knows, and the next one, by name: on Kubernetes,
 * a listing downloads every election. It lists the slots at its start, until it is admitted (H-3),
 * when that next slot appears, and once per TTL while a shard has no owner.
 *
 * @param slots every slot that was ever used, in order
 * @param shards the shards' elections, if they were asked for; read after the slots
 * @param askedNanos when the read began: it shows all that happened before
 * @param isListed whether the slots come from a listing. Otherwise one can be missing, if a lower
 *     one was deleted
 */
record ShardRoster(
    List<Slot> slots, Optional<List<Listed>> shards, long askedNanos, boolean isListed) {
  /** One page of a listing, and one observation. */
  static final int PAGE = 1_000;

  static final int MAX_SLOTS = PAGE;

  /**
   * @param report empty if no member holds it
   * @param isFree whether a candidate would be granted it immediately
   * @param ttlMillis its holder's; 0 without one
   * @param silentMillis since its holder's last renewal; 0 where the coordinator ends dead leases
   *     itself
   */
  record Slot(
      int number,
      Listed listed,
      Optional<MemberReport> report,
      boolean isFree,
      long ttlMillis,
      long silentMillis) {
    static Slot of(int number, Listed listed) {
      ElectionView view = listed.view();
      Optional<ElectionView.Holder> holder = view.holder();
      return new Slot(
          number,
          listed,
          holder.flatMap(MemberReport::of),
          holder.isEmpty() && !view.conditions().paused(),
          holder.map(ElectionView.Holder::ttlMillis).orElse(0L),
          listed.renewalAgeMillis().orElse(0));
    }

    /**
     * Whether its holder has missed two renewals. On a store a successor must watch a lease for a
     * whole TTL, so it campaigns from now on. That takes nothing from a holder that is alive.
     */
    boolean isSuspect() {
      return silentMillis > ttlMillis * 3 / 5;
    }

    boolean isOverdue() {
      return silentMillis > ttlMillis;
    }

    /**
     * Whether its holder has renewed within that time before the read. A fifth of the TTL allows
     * for an age that compares wall clocks. A holder of unknown age has renewed within its TTL.
     */
    boolean hasRenewedWithin(long nanos) {
      long ageMillis =
          listed.renewalAgeMillis().orElse(ttlMillis - Math.max(0, listed.leaseLeftMillis()));
      return Math.max(0, ageMillis) + ttlMillis / 5 < TimeUnit.NANOSECONDS.toMillis(nanos);
    }
  }

  /** A slot or a shard is unreadable. */
  static final class Incomplete extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final String reason;

    Incomplete(String reason) {
      super(reason);
      this.reason = reason;
    }
  }

  static CompletableFuture<ShardRoster> read(
      ShardConfig config, ShardHost host, boolean withShards) {
    long askedNanos = host.nanos();
    return host.list(config.slotPrefix(), "")
        .thenApply(page -> slots(config.slotPrefix(), requireReadable(config.slotPrefix(), page)))
        .thenCompose(slots ->
            withShards
                ? listShards(config.shardPrefix(), host, "", new ArrayList<>())
                    .thenApply(it -> new ShardRoster(slots, Optional.of(it), askedNanos, true))
                : CompletableFuture.completedFuture(
                    new ShardRoster(slots, Optional.empty(), askedNanos, true)));
  }

  /**
   * Reads the slots below {@code used} by name, because a store's listing can cost as much as all
   * its elections. A member takes the lowest free slot, so it lists only if the next one exists.
   */
  static CompletableFuture<ShardRoster> reread(ShardConfig config, ShardHost host, int used) {
    long askedNanos = host.nanos();
    String prefix = config.slotPrefix();
    return host.find(IntStream.rangeClosed(0, used).mapToObj(it -> prefix + it).toList())
        .thenApply(it -> new ShardRoster(slots(prefix, it), Optional.empty(), askedNanos, false))
        .thenCompose(it ->
            it.used() > used ? read(config, host, false) : CompletableFuture.completedFuture(it));
  }

  /** The number after the highest slot. */
  int used() {
    return slots.isEmpty() ? 0 : slots.getLast().number() + 1;
  }

  private static List<Slot> slots(String prefix, List<Listed> elections) {
    return elections.stream()
        .filter(it -> suffix(prefix, it).matches("0|[1-9][0-9]{0,2}"))
        .map(it -> Slot.of(Integer.parseInt(suffix(prefix, it)), it))
        .sorted(Comparator.comparingInt(Slot::number))
        .toList();
  }

  private static CompletableFuture<List<Listed>> listShards(
      String prefix, ShardHost host, String after, List<Listed> found) {
    return host.list(prefix, after)
        .thenCompose(page -> {
          List<Listed> all = requireReadable(prefix, page);
          all.stream().filter(it -> suffix(prefix, it).matches("[0-9]+")).forEach(found::add);
          return page.more() && !all.isEmpty()
              ? listShards(prefix, host, all.getLast().view().election().value(), found)
              : CompletableFuture.completedFuture(found);
        });
  }

  /** An unreadable slot or shard may have an owner, so a roster without it would be wrong. */
  static List<Listed> requireReadable(String prefix, Elections.Page page) {
    page.unreadable()
        .forEach((name, cause) -> {
          if (name.value().substring(prefix.length()).matches("[0-9]+")) {
            throw new Incomplete(cause);
          }
        });
    return page.elections();
  }

  private static String suffix(String prefix, Listed listed) {
    return listed.view().election().value().substring(prefix.length());
  }

  /** The slot leaderships of one member: usually one, or none. */
  List<ElectionView.Holder> holders(String member) {
    return slots.stream()
        .flatMap(it -> it.listed().view().holder().stream())
        .filter(it -> it.candidate().value().equals(member))
        .toList();
  }

  /** Whether another member with the same count was admitted under the slot that it still holds. */
  boolean hasAdmittedPeer(ShardConfig config) {
    return peers(config)
        .anyMatch(it -> it.report().orElseThrow().state() != MemberReport.State.JOINING);
  }

  Optional<Integer> findFreeSlot() {
    List<Integer> taken = slots.stream().filter(it -> !it.isFree()).map(Slot::number).toList();
    return IntStream.range(0, MAX_SLOTS).boxed().filter(it -> !taken.contains(it)).findFirst();
  }

  /** The slots of other members with the same count, unless they are overdue. */
  Stream<Slot> peers(ShardConfig config) {
    return slots.stream()
        .filter(slot -> !slot.isOverdue())
        .filter(slot ->
            slot.report()
                .filter(it -> it.count() == config.count())
                .filter(it -> !it.member().equals(config.member()))
                .isPresent());
  }

  /** The slots of members with another count, even if they are overdue (H-3). */
  List<Slot> conflicts(ShardConfig config) {
    return slots.stream()
        .filter(slot -> slot.report().filter(it -> it.count() != config.count()).isPresent())
        .toList();
  }

  /** The members to assign shards to. What this member knows of itself overrides older reports. */
  List<MemberReport> members(ShardConfig config, int ownSlot, MemberReport own) {
    TreeMap<Integer, MemberReport> members = new TreeMap<>();
    peers(config)
        .filter(it -> !it.isSuspect())
        .forEach(it -> members.put(it.number(), it.report().orElseThrow().without(own.shards())));
    members.put(ownSlot, own);
    return List.copyOf(members.values());
  }
}

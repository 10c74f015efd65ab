package dev.incumbent.shards;

import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections.Listed;
import dev.incumbent.election.Freshness;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The slots of a group as one read showed them.
 *
 * @param slots every slot that was ever used, in order
 * @param askedNanos when the read began: it shows all that happened before
 */
record ShardRoster(List<Slot> slots, long askedNanos) {
  /** One page of a listing, and one observation. */
  static final int MAX_SLOTS = 1_000;

  /**
   * @param report empty if no member holds it
   * @param isFree whether a candidate would be granted it immediately
   * @param ttlMillis its holder's; 0 without one
   * @param silentMillis since its holder's last renewal; 0 where the coordinator ends dead leases
   *     itself
   */
  record Slot(
      int number,
      Optional<MemberReport> report,
      boolean isFree,
      long ttlMillis,
      long silentMillis) {
    static Slot of(int number, Listed listed) {
      ElectionView view = listed.view();
      Optional<ElectionView.Holder> holder = view.holder();
      return new Slot(
          number,
          holder.flatMap(it -> MemberReport.parse(it.candidate().value(), it.metadata())),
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
  }

  static CompletableFuture<ShardRoster> read(ShardConfig config) {
    long askedNanos = System.nanoTime();
    String prefix = config.slotPrefix();
    return config
        .incumbent()
        .coordinator()
        .elections()
        .list(prefix, "", MAX_SLOTS, Freshness.LINEARIZABLE)
        .thenApply(
            read -> {
              List<Slot> slots = new ArrayList<>();
              for (Listed listed : read.value().elections()) {
                String number = listed.view().election().value().substring(prefix.length());
                if (number.matches("0|[1-9][0-9]{0,2}")) {
                  slots.add(Slot.of(Integer.parseInt(number), listed));
                }
              }
              slots.sort(Comparator.comparingInt(Slot::number));
              return new ShardRoster(List.copyOf(slots), askedNanos);
            });
  }

  Optional<Integer> findFreeSlot() {
    List<Integer> taken = slots.stream().filter(it -> !it.isFree()).map(Slot::number).toList();
    return IntStream.range(0, MAX_SLOTS).boxed().filter(it -> !taken.contains(it)).findFirst();
  }

  /** The slots of other members with the same count, unless they are overdue. */
  Stream<Slot> peers(ShardConfig config) {
    return slots.stream()
        .filter(slot -> !slot.isOverdue())
        .filter(
            slot ->
                slot.report()
                    .filter(it -> it.count() == config.count())
                    .filter(it -> !it.member().equals(config.member()))
                    .isPresent());
  }

  /** The slots of members with another count, until their leases have really ended (H-3). */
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

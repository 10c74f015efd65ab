package dev.incumbent.shards;

import dev.incumbent.testing.Await;
import java.util.IntSummaryStatistics;
import java.util.List;

/** Waits for a group to come to rest. */
final class Balance {
  private Balance() {}

  /** Until exactly these members own all shards, within one of each other, and all know it. */
  static void await(Shards... members) {
    List<Shards> all = List.of(members);
    Await.until(
        () ->
            "shards are balanced: "
                + all.stream().map(it -> it.owned() + " " + it.status()).toList(),
        () -> {
          IntSummaryStatistics loads =
              all.stream().mapToInt(it -> it.owned().size()).summaryStatistics();
          return loads.getSum() == members[0].count()
              && loads.getMax() - loads.getMin() <= 1
              && all.stream()
                  .map(Shards::status)
                  .allMatch(it -> it.members() == members.length && it.unowned() == 0);
        });
  }
}

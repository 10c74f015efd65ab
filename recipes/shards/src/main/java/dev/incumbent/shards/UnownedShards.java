package dev.incumbent.shards;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Times how long each shard has been without an owner, and logs those that exceed a limit (H-4).
 *
 * <p>Threads: for one at a time.
 */
final class UnownedShards {
  private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int MAX_NAMED = 10;

  private final ShardHost host;
  private final String group;
  private final long[] sinceNanos;
  private BitSet unowned = new BitSet();
  private boolean warned;
  private long warnedNanos;

  UnownedShards(ShardHost host, String group, int count) {
    this.host = host;
    this.group = group;
    this.sinceNanos = new long[count];
  }

  void update(BitSet owned, long nowNanos) {
    BitSet now = new BitSet();
    now.set(0, sinceNanos.length);
    now.andNot(owned);
    now.stream().filter(it -> !unowned.get(it)).forEach(it -> sinceNanos[it] = nowNanos);
    unowned = now;
  }

  int count() {
    return unowned.cardinality();
  }

  Duration longest(long nowNanos) {
    return Duration.ofNanos(
        unowned.stream().mapToLong(it -> nowNanos - sinceNanos[it]).max().orElse(0));
  }

  IntStream longerThan(long limitNanos, long nowNanos) {
    return unowned.stream().filter(it -> nowNanos - sinceNanos[it] > limitNanos);
  }

  /**
   * Warns once a minute while any shard is over the limit.
   *
   * @param hint one sentence about the likely cause
   */
  void log(long limitNanos, long nowNanos, String hint) {
    int[] late = longerThan(limitNanos, nowNanos).toArray();
    if (late.length > 0 && (!warned || nowNanos - warnedNanos > REPEAT_NANOS)) {
      warned = true;
      warnedNanos = nowNanos;
      String named =
          IntStream.of(late)
              .limit(MAX_NAMED)
              .mapToObj(Integer::toString)
              .collect(Collectors.joining(", ", "", late.length > MAX_NAMED ? ", …" : ""));
      host.log(
          Level.WARNING,
          "%s of %s shards of '%s' have had no owner for up to %s s: %s. %s"
              .formatted(
                  late.length,
                  sinceNanos.length,
                  group,
                  longest(nowNanos).toSeconds(),
                  named,
                  hint));
    } else if (warned && unowned.isEmpty()) {
      warned = false;
      host.log(Level.INFO, "All shards of '" + group + "' have an owner again.");
    }
  }
}

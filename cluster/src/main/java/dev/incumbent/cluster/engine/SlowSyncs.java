package dev.incumbent.cluster.engine;

/**
 * Detects a disk that is too slow for Raft elections.
 *
 * <p>A voter syncs its vote's file and then the directory, while the candidate waits for one
 * election timeout. Unless they overlap with the candidate's own syncs, few rounds succeed if each
 * takes 40% of the maximum. The disk is too slow once such syncs outnumber the others by {@value
 * #SAMPLES}, and until the reverse is true, so a single stall changes nothing.
 *
 * <p>Threads: thread-safe, except that only one thread may call {@link #warn}.
 */
final class SlowSyncs {
  private static final System.Logger LOG = System.getLogger(SlowSyncs.class.getName());
  private static final int SAMPLES = 5;

  private final long limitMillis;
  private final RepeatBackoff warnings = new RepeatBackoff();
  private int score;
  private volatile boolean tooSlow;

  SlowSyncs(EngineTimings timings) {
    this.limitMillis = timings.electionTimeoutMax().toMillis() * 2 / 5;
  }

  /** Records a sync of the log, or of a directory: without a leader, there are only those. */
  synchronized void record(long nanos) {
    score = nanos / 1_000_000 > limitMillis ? Math.min(score + 1, SAMPLES) : Math.max(score - 1, 0);
    tooSlow = score == SAMPLES || (tooSlow && score > 0);
  }

  boolean isTooSlow() {
    return tooSlow;
  }

  /** Logs the problem, at a limited rate. */
  void warn(long nowNanos) {
    if (warnings.tryAcquire(nowNanos)) {
      LOG.log(
          System.Logger.Level.WARNING,
          "Disk syncs take more than {0} ms, so Raft elections may fail. Use a faster disk. If all disks"
              + " are slow, raise election-timeout-max (electionTimeout in Java) on every node to five"
              + " times the duration of a sync, but to at most a fifth of the shortest TTL",
          Long.toString(limitMillis));
    }
  }
}

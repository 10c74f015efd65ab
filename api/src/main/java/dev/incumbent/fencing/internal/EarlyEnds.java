package dev.incumbent.fencing.internal;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.AttemptLeadership;
import dev.incumbent.election.internal.lineage.LeadershipFrame;
import dev.incumbent.fencing.GrantId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells a job's runner that a transaction of the attempt has ended before its commit although none
 * of its statements failed. It has then probably committed, so a retry would repeat it (J-1). The
 * commit's exception is not enough, because the job or its framework can replace it.
 *
 * <p>Threads: thread-safe.
 */
public final class EarlyEnds {
  private static final Map<Object, Boolean> WATCHED = new ConcurrentHashMap<>();

  private EarlyEnds() {}

  /** Starts recording for the work. The caller must call {@link #stopWatching}. */
  public static void watch(Leadership work) {
    WATCHED.put(AttemptLeadership.identityOf(work), false);
  }

  /** Records an early end for the writer, and for the leaderships around it on this thread. */
  public static void note(GrantId writer) {
    WATCHED.replace(writer, true);
    LeadershipFrame.all()
        .forEach(it -> WATCHED.replace(AttemptLeadership.identityOf(it.leadership()), true));
  }

  /** Returns whether an early end was recorded. */
  public static boolean stopWatching(Leadership work) {
    return Boolean.TRUE.equals(WATCHED.remove(AttemptLeadership.identityOf(work)));
  }
}

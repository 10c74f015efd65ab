package dev.incumbent.fence.jdbc;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.GrantId;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * A thread's opt-out from fencing. It covers only the leadership that was current when it began, so
 * that nested work of another election is fenced again.
 */
record FenceOptOut(Optional<GrantId> grant) {
  private static final ThreadLocal<@Nullable FenceOptOut> CURRENT = new ThreadLocal<>();

  static <T extends @Nullable Object> T call(boolean optedOut, Callable<T> work) throws Exception {
    FenceOptOut before = CURRENT.get();
    set(optedOut ? new FenceOptOut(CurrentLeadership.find().map(Leadership::grant)) : null);
    try {
      return work.call();
    } finally {
      set(before);
    }
  }

  /** Whether the calling thread, which has this leadership or none, has opted out. */
  static boolean covers(Optional<Leadership> current) {
    FenceOptOut optOut = CURRENT.get();
    return optOut != null && optOut.grant.equals(current.map(Leadership::grant));
  }

  private static void set(@Nullable FenceOptOut optOut) {
    if (optOut == null) {
      CURRENT.remove();
    } else {
      CURRENT.set(optOut);
    }
  }
}

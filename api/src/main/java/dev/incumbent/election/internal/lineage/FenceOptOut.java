package dev.incumbent.election.internal.lineage;

import dev.incumbent.fencing.GrantId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * A thread's opt-out from fencing. It covers only the leaderships that the thread had when it began
 * or remembered, so that nested work of another election is fenced again, by that election alone.
 *
 * @param isActive false inside {@code withFence}
 * @param origin the thread's innermost frame when it began
 * @param optedOut each leadership that has opted out, and the one that was innermost then
 * @param hidden what the thread remembered when it opted out under {@code origin}
 */
public record FenceOptOut(
    boolean isActive,
    @Nullable LeadershipFrame origin,
    Map<GrantId, GrantId> optedOut,
    Lineage hidden) {
  private static final ThreadLocal<@Nullable FenceOptOut> CURRENT = new ThreadLocal<>();

  public static <T extends @Nullable Object> T call(boolean optsOut, Callable<T> work)
      throws Exception {
    FenceOptOut before = CURRENT.get();
    if (before == null && !optsOut) {
      return work.call();
    }
    LeadershipFrame origin = LeadershipFrame.innermost();
    Map<GrantId, GrantId> optedOut = new HashMap<>(before == null ? Map.of() : before.optedOut);
    if (origin != null) {
      GrantId own = origin.leadership().grant();
      if (optsOut) {
        origin.stack().forEach(frame -> optedOut.putIfAbsent(frame.leadership().grant(), own));
      } else {
        optedOut.remove(own);
        optedOut.values().removeIf(own::equals);
      }
    }
    Lineage remembered = Lineage.current();
    if (remembered.isEmpty() && before != null && coversThread()) {
      remembered = before.hidden;
    }
    CURRENT.set(new FenceOptOut(optsOut, origin, optedOut, remembered));
    Lineage.Scope scope = (optsOut ? Lineage.NONE : remembered).set();
    try {
      return LeadershipScope.callTask(scope, work::call);
    } finally {
      if (before == null) {
        CURRENT.remove();
      } else {
        CURRENT.set(before);
      }
    }
  }

  /**
   * Whether the calling thread's statements are exempt. A propagated task that starts inside the
   * opt-out is not, so that it is fenced even if its executor runs it on the calling thread.
   */
  @SuppressWarnings("ReferenceEquality") // Two tasks of one leadership have equal frames.
  public static boolean coversThread() {
    FenceOptOut optOut = CURRENT.get();
    LeadershipFrame current = LeadershipFrame.innermost();
    return optOut != null
        && optOut.isActive
        && grant(optOut.origin).equals(grant(current))
        && task(optOut.origin) == task(current);
  }

  /** Whether an outer leadership of the calling thread has opted out. */
  public static boolean coversOuter(GrantId grant) {
    FenceOptOut optOut = CURRENT.get();
    return optOut != null && optOut.optedOut.containsKey(grant);
  }

  private static Optional<GrantId> grant(@Nullable LeadershipFrame frame) {
    return Optional.ofNullable(frame).map(it -> it.leadership().grant());
  }

  private static @Nullable LeadershipFrame task(@Nullable LeadershipFrame frame) {
    return frame == null || frame.isPropagated() ? frame : task(frame.outer());
  }
}

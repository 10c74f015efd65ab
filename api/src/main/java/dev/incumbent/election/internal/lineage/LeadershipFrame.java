package dev.incumbent.election.internal.lineage;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.error.Failure;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.fencing.GrantId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One entry of a thread's stack of leaderships. The innermost is the current leadership.
 *
 * <p>A propagated frame hides the stack, so that another leadership's task is checked alike on a
 * pool and on a caller-runs executor. If the task's leadership is already on the stack, the frames
 * from there outwards stay visible.
 *
 * @param isPropagated whether the leadership came with a task, instead of being entered
 * @param outer the entry further up the thread's stack
 */
public record LeadershipFrame(
    Leadership leadership, boolean isPropagated, @Nullable LeadershipFrame outer) {
  private static final ThreadLocal<@Nullable LeadershipFrame> INNERMOST = new ThreadLocal<>();

  /** Returns the calling thread's innermost frame, or null if it has no leadership. */
  public static @Nullable LeadershipFrame innermost() {
    return INNERMOST.get();
  }

  /** Returns the calling thread's innermost leadership that is not a lock. */
  public static Optional<Leadership> findBeyondLocks() {
    return all().filter(it -> !it.isLock()).findFirst().map(LeadershipFrame::leadership);
  }

  /** Returns the leadership of that grant, if it was propagated to the calling thread. */
  public static Optional<Leadership> findPropagated(GrantId grant) {
    return all()
        .filter(it -> it.isPropagated && grant.equals(it.leadership.grant()))
        .findFirst()
        .map(LeadershipFrame::leadership);
  }

  /**
   * Adds to a fence's rejection of a task why its leadership has ended, which only that leadership
   * knows. It also reports a task that has outlived its lock or run.
   */
  public static Failure explain(GrantId writer, Failure rejection) {
    try {
      findPropagated(writer).ifPresent(Leadership::requireValid);
      return rejection;
    } catch (LeadershipLostException ended) {
      String message = rejection.message() + "; " + ended.getMessage();
      return new Failure(rejection.code(), message, rejection.value(), rejection.allowed());
    }
  }

  /** Returns the calling thread's frames, innermost first. */
  public static Stream<LeadershipFrame> all() {
    return Stream.ofNullable(innermost()).flatMap(LeadershipFrame::stack);
  }

  /** Whether the leadership is an acquisition of a lock. */
  public boolean isLock() {
    return ElectionKind.isLockHolder(leadership.candidate());
  }

  /** Returns this frame and those further up the stack, innermost first. */
  public Stream<LeadershipFrame> stack() {
    return Stream.iterate(this, Objects::nonNull, LeadershipFrame::outer);
  }

  /**
   * Returns the leaderships that work in this frame is checked against, outermost first: its own,
   * and each entered one that has not opted out.
   */
  public List<Leadership> checked() {
    List<Leadership> all = new ArrayList<>(List.of(leadership));
    for (LeadershipFrame frame = outer; frame != null; frame = frame.outer) {
      if (!frame.isPropagated && !FenceOptOut.coversOuter(frame.leadership.grant())) {
        all.add(0, frame.leadership);
      }
    }
    return all;
  }

  /** Replaces the calling thread's stack. */
  public static void set(@Nullable LeadershipFrame innermost) {
    if (innermost == null) {
      INNERMOST.remove();
    } else {
      INNERMOST.set(innermost);
    }
  }
}

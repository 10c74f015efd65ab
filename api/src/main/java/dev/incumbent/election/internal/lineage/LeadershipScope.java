package dev.incumbent.election.internal.lineage;

import dev.incumbent.election.Leadership;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs the work of a leader, job, shard or lock under its leaderships, and then restores the
 * calling thread's state.
 */
public final class LeadershipScope {
  /** Work that throws only {@code E}. */
  public interface Body<T extends @Nullable Object, E extends Throwable> {
    T run() throws E;
  }

  private LeadershipScope() {}

  /**
   * Enters the leaderships, and runs the body.
   *
   * <p>The order matters. The frames and the renewed lineage come first, because the mark for
   * parallel streams captures both as the work that a stream's elements belong to.
   *
   * @param outer the stack that the leaderships are added to, which is usually the thread's
   * @param entered outermost first
   */
  public static <T extends @Nullable Object, E extends Exception> T run(
      @Nullable LeadershipFrame outer, List<Leadership> entered, Body<T, E> body) throws E {
    LeadershipFrame frame = outer;
    for (Leadership leadership : entered) {
      frame = new LeadershipFrame(leadership, false, frame);
    }
    return resume(
        frame,
        () -> {
          try (var _ = Lineage.entering(entered);
              var _ = LineageScope.enter(entered)) {
            return ParallelStreams.runMarked(body);
          }
        });
  }

  /** Whether this frame of a thread's stack is a call of {@link #run}. */
  static boolean isEntering(StackWalker.StackFrame frame) {
    return frame.getClassName().equals(LeadershipScope.class.getName())
        && frame.getMethodName().equals("run");
  }

  /** Runs a task, to which its parallel streams then belong, and closes its scope. */
  public static <T extends @Nullable Object, E extends Throwable> T callTask(
      Lineage.Scope scope, Body<T, E> task) throws E {
    try (scope) {
      return ParallelStreams.runMarked(task);
    }
  }

  /** Like {@link #callTask}, for a task without a result. */
  public static void runTask(Lineage.Scope scope, Runnable task) {
    var _ =
        callTask(
            scope,
            () -> {
              task.run();
              return task;
            });
  }

  /** Runs a part of work that has already entered these frames' leaderships. */
  public static <T extends @Nullable Object, E extends Exception> T resume(
      @Nullable LeadershipFrame innermost, Body<T, E> body) throws E {
    LeadershipFrame before = LeadershipFrame.innermost();
    LeadershipFrame.set(innermost);
    try {
      return body.run();
    } finally {
      LeadershipFrame.set(before);
    }
  }

  /**
   * Runs a nested call of a leadership that the caller had already entered. If the caller has taken
   * a lock since, that lock stays innermost, as its open transaction requires.
   *
   * @param caller the innermost frame before the nested call
   */
  public static <T extends @Nullable Object, E extends Exception> T keepingLock(
      @Nullable LeadershipFrame caller, Body<T, E> body) throws E {
    return caller != null && caller.isLock() ? resume(caller, body) : body.run();
  }
}

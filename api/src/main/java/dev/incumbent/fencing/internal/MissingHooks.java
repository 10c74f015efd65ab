package dev.incumbent.fencing.internal;

import dev.incumbent.election.WorkProblem;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.RejectedException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The libraries that are in use, but lack a class or member on which a guarantee depends. That is a
 * fact about the loaded classes, so every client lists it as a problem until a restart.
 *
 * <p>Threads: thread-safe.
 */
public final class MissingHooks {
  private static final String CAUSE =
      "Incumbent cannot find its hook into %s, so %s. Undo that library's upgrade or repackaging,"
          + " or upgrade Incumbent.";

  private static final Map<String, WorkProblem> BY_LIBRARY = new ConcurrentHashMap<>();

  private MissingHooks() {}

  /** Logs a warning the first time. {@code library} is a constant, which bounds the list. */
  public static void report(String library, String consequence) {
    if (!BY_LIBRARY.containsKey(library)) {
      String cause = CAUSE.formatted(library, consequence);
      if (BY_LIBRARY.putIfAbsent(library, new WorkProblem(WorkProblem.Kind.MISUSE, library, cause))
          == null) {
        System.getLogger("dev.incumbent.client").log(System.Logger.Level.WARNING, cause);
      }
    }
  }

  /** Reports the hook, and returns the error for the call that needs it. */
  public static RejectedException rejection(String library, String consequence) {
    report(library, consequence);
    String cause = CAUSE.formatted(library, consequence);
    return new RejectedException(Failure.of(FailureCode.REJECTED, cause));
  }

  public static List<WorkProblem> problems() {
    return List.copyOf(BY_LIBRARY.values());
  }

  /** Does not initialize the class. */
  public static boolean isPresent(String type, ClassLoader loader) {
    try {
      Class.forName(type, false, loader);
      return true;
    } catch (ClassNotFoundException | LinkageError _) {
      return false;
    }
  }
}

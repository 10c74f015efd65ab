package dev.incumbent.spring.internal;

import dev.incumbent.election.WorkProblem;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;

/** Reports an application's mistakes. Causes are kept, so they must name only code. Thread-safe. */
public final class Misuses {
  private static final int MAX_MISUSES = 100;

  private final Set<WorkProblem> problems = new CopyOnWriteArraySet<>();
  private final Set<String> warnings = ConcurrentHashMap.newKeySet();
  private final Runnable onNewProblem;

  public Misuses(Runnable onNewProblem) {
    this.onNewProblem = onNewProblem;
  }

  /** Logs a warning once, and lists it in {@link #problems} until the application stops. */
  public void report(String name, String cause) {
    WorkProblem misuse = new WorkProblem(WorkProblem.Kind.MISUSE, name, cause);
    synchronized (problems) {
      if (problems.size() == MAX_MISUSES || !problems.add(misuse)) {
        return;
      }
    }
    System.getLogger("dev.incumbent.spring.LeaderOnly").log(Level.WARNING, misuse.cause());
    onNewProblem.run();
  }

  /** Raises no alert, for what may be intended. */
  public void warnOnce(String cause) {
    if (warnings.add(cause)) {
      System.getLogger("dev.incumbent.spring.LeaderElections").log(Level.WARNING, cause);
    }
  }

  public List<WorkProblem> problems() {
    return List.copyOf(problems);
  }
}

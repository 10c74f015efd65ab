package dev.incumbent.internal;

import dev.incumbent.election.WorkProblem;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Receives every finding about one application's code and configuration. Its harm decides the
 * channel:
 *
 * <ul>
 *   <li>{@link #report} is for lost work and unfenced writes. It lists a problem, which raises an
 *       alert until a restart, so a suspicion is not enough.
 *   <li>{@link #warnOnce} is for the rest, which is only a risk or may be intended.
 * </ul>
 *
 * <p>Both log a finding once, so callers keep no state. Findings are kept, so they must name only
 * code. An event that can end and recur, such as an outage or a failed call, is not a finding, and
 * is logged where it happens.
 *
 * <p>Threads: thread-safe.
 */
public final class Misuses {
  private static final int MAX_MISUSES = 100;

  private final List<WorkProblem> problems = new CopyOnWriteArrayList<>();
  private final Set<Object> reported = ConcurrentHashMap.newKeySet();
  private final Set<Object> warnings = ConcurrentHashMap.newKeySet();
  private volatile Runnable onNewProblem = () -> {};
  private final String loggerPrefix;

  /**
   * @param loggerPrefix the package of the framework's annotations
   */
  public Misuses(String loggerPrefix) {
    this.loggerPrefix = loggerPrefix;
  }

  /** The logger that is named after the framework's {@code @LeaderOnly}. */
  public Logger log() {
    return System.getLogger(loggerPrefix + ".LeaderOnly");
  }

  /** Sets the only listener, which runs on the reporting thread. */
  public void onNewProblem(Runnable listener) {
    onNewProblem = listener;
  }

  /** Logs a warning once, and lists it in {@link #problems} until the application stops. */
  public void report(String name, String cause) {
    reportOncePer(List.of(name, cause), name, cause);
  }

  /** Reports only the first cause for this subject, for a finding whose text varies. */
  public void reportOncePer(Object subject, String name, String cause) {
    // Every call of a method can repeat its finding. Masking a cause is slow, and add() can lock.
    if (!reported.contains(subject) && problems.size() < MAX_MISUSES && reported.add(subject)) {
      WorkProblem misuse = new WorkProblem(WorkProblem.Kind.MISUSE, name, cause);
      problems.add(misuse);
      log().log(Level.WARNING, misuse.cause());
      onNewProblem.run();
    }
  }

  /** Logs a warning once, and raises no alert. */
  public void warnOnce(String cause) {
    warnOncePer(cause, cause);
  }

  /** Logs a warning once, to the logger that is named after {@code annotation}. */
  public void warnOnce(Class<?> annotation, String cause) {
    warnOnce(System.getLogger(annotation.getName()), cause);
  }

  public void warnOnce(Logger log, String cause) {
    if (warnings.add(cause)) {
      log.log(Level.WARNING, cause);
    }
  }

  /** Logs only the first cause for this subject, for a finding whose text varies. */
  public void warnOncePer(Object subject, String cause) {
    if (warnings.add(subject)) {
      System.getLogger(loggerPrefix + ".LeaderElections").log(Level.WARNING, cause);
    }
  }

  public List<WorkProblem> problems() {
    // Concurrent reports can pass the limit together.
    return problems.stream().limit(MAX_MISUSES).toList();
  }
}

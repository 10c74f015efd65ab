package dev.incumbent.jobs.internal.queue;

import static dev.incumbent.jobs.internal.JobLog.LOG;

import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.WorkProblem.Kind;
import dev.incumbent.jobs.QueueInfo;
import dev.incumbent.jobs.internal.runner.JobReporter;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Knows why queued jobs do not run on this replica (L-6), and their latest counts.
 *
 * <p>Threads: the worker's thread writes, and any thread reads.
 */
final class QueueWatch {
  private static final String NO_TABLE = "No queued job starts here until its table is available: ";

  interface Admission {
    boolean run() throws SQLException;
  }

  private final Map<String, QueueHandler> handlers;
  private final Set<QueueAttempt> attempts;
  private final Map<String, QueueInfo> counts = new ConcurrentHashMap<>();
  private final Map<String, String> refusals = new ConcurrentHashMap<>();
  private volatile Optional<String> error = Optional.empty();
  private boolean hasFailedSincePoll;

  QueueWatch(Map<String, QueueHandler> handlers, Set<QueueAttempt> attempts) {
    this.handlers = handlers;
    this.attempts = attempts;
  }

  void counted(List<QueueInfo> all) {
    counts.keySet().retainAll(handlers.keySet());
    all.forEach(it -> counts.put(it.name(), it));
  }

  Optional<QueueInfo> findInfo(String job) {
    return Optional.ofNullable(counts.get(job));
  }

  /** A replica that joins leaves another application's name alone, and reports it (J-9). */
  void admit(QueueHandler handler, Admission admission) throws SQLException {
    try {
      var _ = admission.run();
      refusals.remove(handler.name());
    } catch (IllegalStateException e) {
      String why = String.valueOf(e.getMessage());
      if (refusals.put(handler.name(), why) == null) {
        LOG.log(Level.WARNING, why);
      }
    }
  }

  void failed(Exception cause, boolean isStopped) {
    String detail = NO_TABLE + JobReporter.describe(cause);
    if (error.isEmpty() && !isStopped) {
      LOG.log(Level.WARNING, detail);
    }
    error = Optional.of(detail);
    hasFailedSincePoll = true;
  }

  /** A poll has succeeded. That alone proves little: on a read-only database, only claims fail. */
  void recovered() {
    if (hasFailedSincePoll) {
      hasFailedSincePoll = false;
    } else if (error.isPresent()) {
      error = Optional.empty();
      LOG.log(Level.INFO, "The queue's table is available again.");
    }
  }

  List<WorkProblem> problems(Optional<String> slotProblem) {
    List<WorkProblem> all = new ArrayList<>();
    error
        .or(() -> slotProblem)
        .ifPresent(it -> all.add(new WorkProblem(Kind.CANNOT_START, "queue", it)));
    for (QueueHandler handler : handlers.values()) {
      String name = "queue/" + handler.name();
      Optional.ofNullable(refusals.get(handler.name()))
          .ifPresent(it -> all.add(new WorkProblem(Kind.CANNOT_START, name, it)));
      int hung = handler.hungThreads();
      if (hung > 0) {
        String why =
            "%s threads ignore their interrupt and were left behind. At %s, the job stops on this replica."
                .formatted(hung, QueueHandler.MAX_HUNG_THREADS);
        boolean stops = hung >= QueueHandler.MAX_HUNG_THREADS;
        all.add(new WorkProblem(stops ? Kind.CANNOT_START : Kind.ABANDONED, name, why));
      }
      List<String> slow =
          attempts.stream()
              .filter(it -> it.handler.equals(handler) && handler.successes.isSlow(it.age()))
              .map(it -> it.claimed.getFirst().row().id() + " for " + it.age().toSeconds() + " s")
              .toList();
      if (!slow.isEmpty()) {
        String why = "Running far longer than usual: " + String.join(", ", slow) + ".";
        all.add(new WorkProblem(Kind.SLOW, name, why));
      }
    }
    return all;
  }
}

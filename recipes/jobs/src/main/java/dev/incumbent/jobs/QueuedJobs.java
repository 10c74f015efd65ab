package dev.incumbent.jobs;

import dev.incumbent.jobs.internal.JobSettings;
import dev.incumbent.jobs.internal.queue.QueueDatabase;
import dev.incumbent.jobs.internal.queue.QueueHandler;
import dev.incumbent.jobs.internal.queue.QueueWorker;
import dev.incumbent.jobs.internal.runner.JobReporter;
import dev.incumbent.threads.internal.Interrupts;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The handlers of one {@link Jobs}, and their worker, which exists from the first handler until the
 * shutdown.
 *
 * <p>Threads: thread-safe.
 */
final class QueuedJobs {
  private final JobSettings settings;
  private final JobListener listener;
  private final QueueDatabase database;
  private final Map<String, QueueHandler> handlers = new ConcurrentHashMap<>();

  /** The handlers as of a suspension. Each stays until it is added again or removed. */
  private final Map<String, QueueHandler> suspended = new LinkedHashMap<>();

  private volatile Optional<QueueWorker> worker = Optional.empty();

  QueuedJobs(JobSettings settings, JobListener listener) {
    this.settings = settings;
    this.listener = listener;
    database = new QueueDatabase(settings.access(), settings.createTables());
  }

  JobQueue queue() {
    database.requireUsable();
    return JobQueue.of(database);
  }

  QueueDatabase database() {
    return database;
  }

  Optional<QueueWorker> worker() {
    return worker;
  }

  boolean isRunning() {
    return worker.isPresent();
  }

  synchronized boolean isActive(String job) {
    return handlers.containsKey(job) && !suspended.containsKey(job);
  }

  List<JobDefinition> definitions() {
    return handlers.values().stream().map(QueueHandler::job).toList();
  }

  synchronized void add(QueueHandler handler, boolean isDrained) {
    String name = handler.job().name();
    database.requireUsable();
    QueueWorker current = worker.orElseGet(() -> new QueueWorker(settings, database, listener));
    try {
      current.add(handler, isDrained);
    } catch (SQLException e) {
      throw new IllegalStateException(
          "Queued job '" + name + "' could not be stored: " + JobReporter.describe(e), e);
    }
    worker = Optional.of(current);
    handlers.put(name, handler);
    suspended.remove(name);
  }

  synchronized Optional<JobDefinition> remove(String job) {
    suspended.remove(job);
    worker.ifPresent(it -> it.remove(job));
    return Optional.ofNullable(handlers.remove(job)).map(QueueHandler::job);
  }

  void wake() {
    worker.ifPresent(QueueWorker::pollNow);
  }

  CompletableFuture<Void> setDrained(boolean value) {
    return worker.map(it -> it.setDrained(value)).orElse(CompletableFuture.completedFuture(null));
  }

  /**
   * Starts the shutdown timeout of these names. The result waits for the rest of it, so that it
   * runs beside that of the scheduled jobs.
   */
  Runnable shutDown(Predicate<String> jobs) {
    return worker.map(it -> it.shutDown(jobs)).orElse(() -> {});
  }

  /** Like {@link #shutDown(Predicate)}, for all names and the worker. */
  synchronized Runnable shutDown(boolean keepsHandlers) {
    Runnable finish = shutDown(_ -> true);
    Optional<QueueWorker> stopping = worker;
    worker = Optional.empty();
    suspended.putAll(handlers);
    handlers.clear();
    if (!keepsHandlers) {
      suspended.clear();
    }
    return () -> {
      finish.run();
      stopping.ifPresent(it -> Interrupts.deferDuring(it::stop));
    };
  }

  synchronized void resumeExcept(List<String> jobs, boolean isDrained) {
    for (QueueHandler handler : List.copyOf(suspended.values())) {
      String name = handler.job().name();
      if (!jobs.contains(name) && !handlers.containsKey(name)) {
        add(handler, isDrained);
        suspended.put(name, handler);
      }
    }
  }
}

package dev.incumbent.internal.leader;

import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.WorkProblem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;

/**
 * What the {@link LeaderEngine} asks of one application's framework.
 *
 * <p>Threads: any thread calls these methods, and they must not block.
 */
public interface LeaderFramework {
  /** The threads of scheduled methods. A qualifier selects one of several schedulers. */
  interface MethodScheduler {
    /** Starts a catch-up call. */
    void execute(String qualifier, Runnable task);

    /**
     * Repeats a task that shows whether the scheduler has a free thread.
     *
     * @return empty if that cannot be observed
     */
    default Optional<Future<?>> repeat(String qualifier, Runnable task, Duration delay) {
      return Optional.empty();
    }
  }

  /** Notifies the application. Methods run only after {@link #started} has returned. */
  interface LeaderEvents {
    void started(String election, Leadership leadership);

    default void ended(String election, Leadership leadership, EndReason reason) {}

    /** The listeners that do not return. */
    default List<WorkProblem> problems(long nowNanos) {
      return List.of();
    }
  }

  /** Work that runs for as long as this replica leads, such as a message listener's container. */
  interface LeaderComponent {
    /**
     * Runs it until the stop signal.
     *
     * @return completes when it has stopped; exceptionally if it failed before the stop signal
     */
    CompletableFuture<Void> lead(StoppableLeadership leadership, ScheduledExecutorService timer);

    /** Completes when it has stopped, or its stop timeout has passed. */
    CompletableFuture<Void> settled();

    Optional<WorkProblem> findProblem(long nowNanos);
  }

  /** The value of {@code incumbent.startup-wait}. */
  Duration startupWait();

  /** The value of {@code incumbent.max-failures}. */
  int maxFailures();

  /** Whether this replica is in service, and has not stopped. */
  boolean mayCampaign();

  /** Whether it was taken out of service while it was running. */
  default boolean wasSwitchedOff() {
    return false;
  }

  /** True from the first step of the shutdown on. */
  boolean isClosing();

  /** The time by the clock that cron expressions follow. */
  default Instant now() {
    return Instant.now();
  }

  Optional<MethodScheduler> findScheduler();

  /** Called once for each election. */
  LeaderEvents newEvents();

  /** A stopped startup call awaits the next leadership, so the JVM must not exit by itself. */
  default void keepAliveForStoppedCalls() {}

  /** Returns the exception for a call that did not run. */
  RuntimeException notLeading(String message);

  /** For messages: the places from which an application calls a method at its start. */
  String startupHooks();

  /** For messages: the property that gives the scheduler more threads. */
  String poolSizeProperty();
}

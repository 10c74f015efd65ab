package dev.incumbent.client;

import dev.incumbent.core.session.ClientAction;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.CoordinatorHealth.Problem;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Observation;
import dev.incumbent.error.Failure;
import dev.incumbent.error.RejectedException;
import dev.incumbent.spi.Secrets;
import dev.incumbent.threads.internal.Interrupts;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds the coordinator's health as this client sees it, and notifies up to {@value #MAX_OBSERVERS}
 * observers of changes.
 *
 * <p>Thread-safe.
 */
final class HealthNotifier {
  private static final int MAX_OBSERVERS = 1_000;
  private static final long FIRST_PAUSE_NANOS = 10_000_000_000L;
  private static final long MAX_PAUSE_NANOS = 60_000_000_000L;
  private static final Logger LOG = System.getLogger("dev.incumbent.client");

  /**
   * The coordinator's state, and when it began.
   *
   * @param obstacle why a candidate cannot lead although the coordinator is available
   * @param overdue why the first overdue job is overdue
   * @param cause the last one logged, so that a new one is a change for the observers
   */
  private record Known(
      ClientAction.Availability availability,
      long sinceNanos,
      Optional<String> obstacle,
      Optional<String> overdue,
      String cause) {}

  private final ConcurrentSkipListMap<Long, LatestValueNotifier<Optional<Known>>> observers =
      new ConcurrentSkipListMap<>();
  private final TreeMap<String, String> overdueJobs = new TreeMap<>();
  private final AtomicLong last = new AtomicLong();
  private final TaskExecutor executor = new TaskExecutor();
  private final Clocks clocks;
  private final SlowCallbacks slow;
  private final Supplier<String> trouble;
  private volatile Known known;
  private String loggedCause = "";
  private long loggedNanos;
  private long pauseNanos;

  /**
   * @param trouble why a reachable coordinator cannot serve; empty if unknown
   */
  HealthNotifier(Clocks clocks, SlowCallbacks slow, Supplier<String> trouble) {
    this.trouble = trouble;
    this.clocks = clocks;
    this.slow = slow;
    known =
        new Known(
            new ClientAction.Availability(
                CoordinatorHealth.State.UNREACHABLE, CoordinatorHealth.NOT_TRIED, false),
            clocks.nanos(),
            Optional.empty(),
            Optional.empty(),
            "");
  }

  CoordinatorHealth now() {
    return health(known);
  }

  synchronized void changed(ClientAction.Availability action) {
    if (!isInOutage()) {
      loggedCause = "";
      loggedNanos = clocks.nanos();
      pauseNanos = FIRST_PAUSE_NANOS;
    }
    if (loggedCause.isEmpty() && (action.denied() || action.why().equals(trouble.get()))) {
      loggedCause = action.why(); // The protocol logs a first denial or refusal immediately.
    }
    boolean isSame = action.state() == known.availability().state();
    long since = isSame ? known.sinceNanos() : clocks.nanos();
    tell(new Known(action, since, known.obstacle(), known.overdue(), loggedCause));
  }

  /** Does not count that time, in which this process was paused, towards logging an outage. */
  synchronized void skip(long nanos) {
    loggedNanos += nanos;
  }

  boolean isInOutage() {
    ClientAction.Availability it = known.availability();
    return it.state() == CoordinatorHealth.State.DEGRADED
        || (it.state() == CoordinatorHealth.State.UNREACHABLE
            && !it.why().equals(CoordinatorHealth.NOT_TRIED));
  }

  /** Whether the log says that elections are unavailable, so that it must also report the end. */
  synchronized boolean isInLoggedOutage() {
    return isInOutage() && !loggedCause.isEmpty() && !known.availability().denied();
  }

  /**
   * Returns a line to log, and notifies the observers, if a lasting outage has a new cause. The
   * pause between lines grows, because some causes differ each time, by a port or a duration.
   */
  synchronized Optional<String> takeNewCause() {
    if (!isInOutage() || clocks.nanos() - loggedNanos < pauseNanos) {
      return Optional.empty();
    }
    boolean denied = known.availability().denied();
    String cause = denied ? known.availability().why() : why(known);
    if (cause.equals(loggedCause)) {
      return Optional.empty();
    }
    loggedCause = cause;
    loggedNanos = clocks.nanos();
    pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
    changed(known.availability());
    return Optional.of(Secrets.mask(denied ? cause : "elections are unavailable: " + cause));
  }

  /**
   * @param why empty if nothing prevents a candidate from leading
   */
  synchronized void obstructed(Optional<String> why) {
    if (!why.equals(known.obstacle())) {
      tell(new Known(known.availability(), known.sinceNanos(), why, known.overdue(), loggedCause));
    }
  }

  /**
   * @param why empty if the election's job is not overdue
   */
  synchronized void overdue(ElectionName election, Optional<String> why) {
    why.ifPresentOrElse(
        it -> overdueJobs.put(election.value(), it), () -> overdueJobs.remove(election.value()));
    Optional<String> first = overdueJobs.values().stream().findFirst();
    if (!first.equals(known.overdue())) {
      tell(
          new Known(
              known.availability(), known.sinceNanos(), known.obstacle(), first, loggedCause));
    }
  }

  private void tell(Known newest) {
    known = newest;
    observers.values().forEach(it -> it.set(Optional.of(newest)));
  }

  /**
   * Starts notifying an observer, beginning with the current state.
   *
   * @throws RejectedException if there are too many observers
   */
  Observation observe(Consumer<CoordinatorHealth> observer) {
    if (observers.size() >= MAX_OBSERVERS) {
      throw new RejectedException(
          Failure.rejected(
              "number of health observers", "" + (observers.size() + 1), "up to " + MAX_OBSERVERS));
    }
    long id = last.incrementAndGet();
    LatestValueNotifier<Optional<Known>> latest =
        new LatestValueNotifier<>(
            executor,
            "incumbent-health-" + id,
            Optional.empty(),
            it -> it.ifPresent(newest -> tell(observer, newest)));
    observers.put(id, latest);
    latest.set(Optional.of(known));
    return () -> {
      observers.remove(id);
      latest.end();
      Interrupts.deferDuring(latest::awaitCall);
    };
  }

  private void tell(Consumer<CoordinatorHealth> observer, Known newest) {
    long running = slow.begin("health observer " + observer.getClass().getName());
    try {
      observer.accept(health(newest));
    } catch (Throwable t) {
      LOG.log(
          Level.ERROR,
          "health observer " + observer.getClass().getName() + " threw an exception",
          t);
    } finally {
      slow.end(running);
    }
  }

  private CoordinatorHealth health(Known it) {
    long since = Math.max(0, clocks.nanos() - it.sinceNanos());
    return new CoordinatorHealth(
        it.availability().state(), Duration.ofNanos(since), why(it), problem(it));
  }

  private static Problem problem(Known it) {
    if (it.availability().state() != CoordinatorHealth.State.AVAILABLE) {
      return it.availability().denied() ? Problem.DENIED : Problem.OTHER;
    }
    if (it.obstacle().isPresent()) {
      return Problem.OTHER;
    }
    return it.overdue().isPresent() ? Problem.OVERDUE : Problem.NONE;
  }

  private String why(Known it) {
    return switch (it.availability().state()) {
      case AVAILABLE -> it.obstacle().or(it::overdue).orElse("");
      case DEGRADED ->
          Stream.of(it.availability().why(), trouble.get())
              .filter(text -> !text.isEmpty())
              .distinct()
              .collect(Collectors.joining(": "));
      case UNREACHABLE, CLOSED -> it.availability().why();
    };
  }
}

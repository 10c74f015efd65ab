package dev.incumbent.cli.run;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.supervisor.ForwardedSignal;
import dev.incumbent.election.Coordinator;
import dev.incumbent.monitor.health.CronTimes;
import dev.incumbent.output.Output;
import dev.incumbent.periodic.JobSchedule;
import dev.incumbent.periodic.OverdueWatch;
import dev.incumbent.threads.internal.Daemon;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * {@code run --cron}: stays up, and at each instant takes a turn like a {@code run --at} that the
 * system's cron has started. It is a candidate only during a turn.
 *
 * <p>{@link #run} blocks the calling thread. Signals arrive on the JVM's signal thread.
 */
public final class CronRunner {
  private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
  private static final Duration MAX_RETRY = Duration.ofMinutes(1);

  /** How often a wait reads the wall clock, which can be set. */
  private static final long CLOCK_CHECK_MILLIS = 1_000;

  /** The longest delay of a secondary host, as for jobs in Java (J-6). */
  private static final Duration MAX_DELAY = Duration.ofSeconds(2);

  private final Function<JobSchedule, RunConfig> configs;
  private final RunConfig config;
  private final Coordinator coordinator;
  private final String coordinatorUri;
  private final Output output;
  private final CronTimes times;
  private final InstantSource clock;
  private final CronCursor cursor;
  private final CountDownLatch stopping = new CountDownLatch(1);
  private volatile Optional<ForwardedSignal> signal = Optional.empty();
  private volatile Optional<LeaderCommandRunner> turn = Optional.empty();
  private Optional<OverdueWatch> overdue = Optional.empty();
  private boolean announced;

  /**
   * @param config has a cron schedule that starts when this process started
   * @param configs returns the same settings with the schedule that the hosts share
   * @param secondary whether this host leaves each instant to the others for a moment
   * @param hasZone false if the zone is only this host's default, which a stored one replaces
   */
  public CronRunner(
      RunConfig config,
      Function<JobSchedule, RunConfig> configs,
      Coordinator coordinator,
      String coordinatorUri,
      Output output,
      boolean secondary,
      boolean hasZone) {
    this.config = config;
    this.configs = configs;
    this.coordinator = coordinator;
    this.coordinatorUri = coordinatorUri;
    this.output = output;
    JobSchedule schedule = config.repetition().schedule().orElseThrow();
    this.times = (CronTimes) schedule.cron().orElseThrow();
    // With a clock that is behind, a secondary takes the same turns as any other host, only later.
    Duration delay = secondary ? secondaryDelay(schedule) : Duration.ZERO;
    this.clock = InstantSource.offset(InstantSource.system(), delay.negated());
    this.cursor =
        new CronCursor(
            config.election(), times, !hasZone, schedule.overdueAfter(), clock, System::nanoTime);
  }

  /** At most half of the time until the next instant, or until the job is overdue. */
  private static Duration secondaryDelay(JobSchedule schedule) {
    Duration overdue = schedule.overdueAfter().orElse(schedule.period());
    return Collections.min(
        List.of(MAX_DELAY, schedule.period().dividedBy(2), overdue.dividedBy(2)));
  }

  /** Runs until a signal arrives, and returns the exit code. See {@link #mustNotRelease}. */
  public int run() throws InterruptedException {
    Signals.install(this::onSignal);
    times.schedule().findProblems(Instant.now()).forEach(output::warn);
    ScheduledExecutorService timer = Daemon.timer(task -> Daemon.thread("incumbent-overdue", task));
    PauseWatch.start(coordinator, config.election(), timer);
    try {
      Optional<Duration> retry = Optional.empty();
      do {
        Optional<Integer> code = takeTurn();
        if (mustNotRelease()) {
          return code.orElseThrow();
        }
        if (code.isPresent() && signal.isEmpty()) {
          if (cursor.isJoining()) {
            joined(timer);
          }
          announce();
        }
        boolean retries =
            code.isEmpty()
                || (config.repetition().maxAttempts().isPresent()
                    && turn.orElseThrow().hasFailed());
        retry = retries ? Optional.of(longer(retry)) : Optional.empty();
      } while (awaitTurn(retry));
      return signal.orElseThrow().exitCode();
    } finally {
      overdue.ifPresent(OverdueWatch::close);
      timer.shutdownNow();
    }
  }

  /** See {@link LeaderCommandRunner#mustNotRelease}. */
  public boolean mustNotRelease() {
    return turn.filter(LeaderCommandRunner::mustNotRelease).isPresent();
  }

  /** Returns the turn's exit code; empty if the store, a fence or this host failed. */
  private Optional<Integer> takeTurn() throws InterruptedException {
    boolean isFirst = turn.isEmpty();
    cursor.startTurn();
    RunConfig current = configs.apply(cursor.schedule());
    LeaderCommandRunner runner =
        new LeaderCommandRunner(
            current,
            _ -> current, // The cursor follows the stored zone.
            coordinator,
            coordinatorUri,
            output,
            System.nanoTime(),
            Optional.of(cursor));
    turn = Optional.of(runner);
    signal.ifPresent(runner::onSignal);
    try {
      return Optional.of(runner.takeTurn());
    } catch (CommandFailedException e) {
      // The first turn only reads, and waits out an outage. So it fails only if access is denied.
      if (isFirst || config.patience().coordinator().isPresent()) {
        throw e;
      }
      output.warn(e.failure().message());
      return Optional.empty();
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof IOException || e.getCause() instanceof OutOfMemoryError)) {
        throw e;
      }
      // The host has no disk space, process or thread left for the command's watchdog.
      output.warn("'%s' was not run: %s".formatted(config.election(), e.getCause().getMessage()));
      return Optional.empty();
    }
  }

  private void joined(ScheduledExecutorService timer) {
    JobSchedule schedule = cursor.schedule();
    announced = false;
    overdue.ifPresent(OverdueWatch::close);
    overdue =
        Optional.of(
            new OverdueWatch(coordinator, config.election(), schedule, timer, output::warn));
    overdue.ifPresent(OverdueWatch::check);
  }

  /** Waits until the election exists, so that an operator can pause a job that was announced. */
  private void announce() {
    if (announced || cursor.isJoiningNewElection()) {
      return;
    }
    announced = true;
    JobSchedule schedule = cursor.schedule();
    output.note(
        "'%s' runs on %s; the next instant is %s"
            .formatted(config.election(), schedule, schedule.nextStart(Instant.now())));
  }

  private static Duration longer(Optional<Duration> retry) {
    Duration doubled = retry.map(it -> it.multipliedBy(2)).orElse(FIRST_RETRY);
    return doubled.compareTo(MAX_RETRY) < 0 ? doubled : MAX_RETRY;
  }

  /** Waits for the next instant or the retry, whichever is first. Returns false after a signal. */
  private boolean awaitTurn(Optional<Duration> retry) throws InterruptedException {
    long startNanos = System.nanoTime();
    while (signal.isEmpty()) {
      Instant now = clock.instant();
      if (cursor.needsTurn()
          || retry.filter(it -> System.nanoTime() - startNanos >= it.toNanos()).isPresent()) {
        return true;
      }
      long leftMillis = Duration.between(now, cursor.schedule().nextStart(now)).toMillis() + 1;
      var _ = stopping.await(Math.min(leftMillis, CLOCK_CHECK_MILLIS), TimeUnit.MILLISECONDS);
    }
    return false;
  }

  private void onSignal(ForwardedSignal received) {
    signal = signal.or(() -> Optional.of(received));
    stopping.countDown();
    turn.ifPresent(it -> it.onSignal(received));
  }
}

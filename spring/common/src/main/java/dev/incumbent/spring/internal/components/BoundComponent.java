package dev.incumbent.spring.internal.components;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.WorkProblem.Kind;
import dev.incumbent.internal.ServiceErrors;
import dev.incumbent.internal.leader.LeaderFramework.LeaderComponent;
import dev.incumbent.internal.leader.StoppableLeadership;
import dev.incumbent.spring.LeaderElections;
import dev.incumbent.spring.LeaderLifecycle;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;

/**
 * Starts, watches and stops the component of one {@link LeaderLifecycle} bean.
 *
 * <p>Threads: thread-safe. Only its own thread starts or stops the component, so a component that
 * blocks delays nothing else.
 */
public final class BoundComponent implements LeaderComponent {
  private static final Logger LOG = System.getLogger(LeaderLifecycle.class.getName());
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** Lets a component finish starting, or restart itself. */
  private static final int STOPPED_CHECKS = 5;

  private static final Duration STOP_RETRY_DELAY = Duration.ofSeconds(5);
  private static final Duration SLOW_START = Duration.ofMinutes(1);

  /** Longer than the longest backoff between two leaderships. */
  private static final Duration REPORT_TIME = Duration.ofMinutes(2);

  private record Report(String text, long nanos) {}

  private final String name;
  private final String election;
  private final Duration stopTimeout;
  private final ComponentControl control;
  private final ScheduledExecutorService thread = LeaderElections.newTimer("incumbent-lifecycle-");
  private volatile Optional<Report> report = Optional.empty();
  private volatile OptionalLong startingSinceNanos = OptionalLong.empty();
  private volatile CompletableFuture<Void> settled = CompletableFuture.completedFuture(null);

  /**
   * @throws IllegalStateException if the component cannot be bound
   */
  public BoundComponent(
      String name, String election, @Nullable Lifecycle component, Duration stopTimeout) {
    this.name = name;
    this.election = election;
    this.stopTimeout = stopTimeout;
    if (component == null) {
      throw new IllegalStateException(
          name + " has no component: its supplier returned null. Check the listener's id.");
    }
    if (component instanceof SmartLifecycle smart && smart.isAutoStartup()) {
      throw new IllegalStateException(
          name
              + " has a component that starts automatically, and so would run on every replica."
              + " Set its autoStartup to false.");
    }
    control = ComponentControl.of(name, component);
    long millis = CHECK_INTERVAL.toMillis();
    var _ = thread.scheduleWithFixedDelay(this::stopIfStray, millis, millis, TimeUnit.MILLISECONDS);
  }

  @SuppressWarnings("ReferenceEquality")
  public boolean controls(Lifecycle component) {
    return control.component == component;
  }

  public Lifecycle component() {
    return control.component;
  }

  @Override
  public CompletableFuture<Void> lead(
      StoppableLeadership leadership, ScheduledExecutorService timer) {
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    CompletableFuture<Void> inTime = new CompletableFuture<>();
    settled = inTime;
    Runnable startTimer =
        () -> {
          Future<?> overrun =
              timer.schedule(
                  () -> abandon(leadership, inTime), stopTimeout.toNanos(), TimeUnit.NANOSECONDS);
          var _ = inTime.thenRun(() -> overrun.cancel(false));
        };
    var _ = leadership.stopSignal().asStage().thenRun(startTimer);
    thread.execute(() -> {
      try {
        Optional<Throwable> failure = CurrentLeadership.call(leadership, () -> run(leadership));
        inTime.complete(null);
        failure.ifPresent(stopped::completeExceptionally);
        stopped.complete(null);
      } catch (Exception _) {
        // Interrupted by close(). It may still be running, so the lease has to expire.
        leadership.giveUp(name + " was interrupted");
      }
    });
    return stopped;
  }

  private Optional<Throwable> run(StoppableLeadership leadership) throws InterruptedException {
    Optional<Throwable> failure = Optional.empty();
    stopIfStray();
    try {
      if (leadership.stopSignal().cause().isEmpty()) {
        start(leadership);
        watch(leadership);
      }
    } catch (InterruptedException e) {
      throw e;
    } catch (Throwable e) {
      if (leadership.stopSignal().cause().isEmpty()) {
        report(name + " failed: " + ServiceErrors.describe(e));
        failure = Optional.of(e);
        leadership.fail();
      } else {
        LOG.log(Level.INFO, name + " failed after its stop signal: " + ServiceErrors.describe(e));
      }
    }
    stop();
    return failure;
  }

  private void start(StoppableLeadership leadership) {
    startingSinceNanos = OptionalLong.of(System.nanoTime());
    try {
      control.start(leadership);
    } finally {
      startingSinceNanos = OptionalLong.empty();
    }
  }

  private void watch(StoppableLeadership leadership) throws InterruptedException {
    int stoppedChecks = 0;
    while (!leadership.stopSignal().await(CHECK_INTERVAL)) {
      stoppedChecks = control.isWorking() ? 0 : stoppedChecks + 1;
      if (stoppedChecks == STOPPED_CHECKS) {
        throw new IllegalStateException("The component has stopped, although this replica leads");
      }
    }
  }

  /** A component whose {@code stop()} has thrown may still be working. */
  private void stop() throws InterruptedException {
    while (true) {
      try {
        control.stop();
        return;
      } catch (InterruptedException e) {
        throw e;
      } catch (Throwable e) {
        report(name + " failed to stop: " + ServiceErrors.describe(e));
        Thread.sleep(STOP_RETRY_DELAY.toMillis());
      }
    }
  }

  /** When the context restarts, Spring Kafka starts all containers, whatever their auto-startup. */
  private void stopIfStray() {
    try {
      if (control.component.isRunning()) {
        LOG.log(Level.WARNING, name + " stops its component, which other code has started.");
        stop();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "Cannot check " + name, e);
    }
  }

  private void abandon(StoppableLeadership leadership, CompletableFuture<Void> inTime) {
    if (!inTime.isDone()) {
      String why = "%s did not stop within %s ms".formatted(name, stopTimeout.toMillis());
      report(why + ", so its leadership is abandoned. Find what blocks it, or raise stopTimeout.");
      leadership.giveUp(why);
      inTime.complete(null);
    }
  }

  private void report(String text) {
    report = Optional.of(new Report(text, System.nanoTime()));
    LOG.log(Level.ERROR, text);
  }

  @Override
  public CompletableFuture<Void> settled() {
    return settled;
  }

  @Override
  public Optional<WorkProblem> findProblem(long nowNanos) {
    if (nowNanos - startingSinceNanos.orElse(nowNanos) > SLOW_START.toNanos()) {
      String text = name + " has been starting for over a minute. Check what start() waits for.";
      return Optional.of(new WorkProblem(Kind.SLOW, election, text));
    }
    return report
        .filter(it -> nowNanos - it.nanos() < REPORT_TIME.toNanos())
        .map(it -> new WorkProblem(Kind.FAILING, election, it.text()));
  }

  public void close() {
    thread.shutdownNow();
  }
}

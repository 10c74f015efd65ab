package dev.incumbent.cli.run;

import dev.incumbent.election.Conditions;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.fencing.Incarnation;
import dev.incumbent.monitor.format.ConditionsText;
import dev.incumbent.output.Output;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Decides when {@code --wait} is over. The limit bounds the wait for another holder, so connecting
 * and being granted a free election get extra time, and the wait after a start of the server (S-2)
 * does not count.
 *
 * <p>So does an election that dead processes block. Over a store, only a candidate that watches a
 * full lease can end it, so callers that all give up sooner would never run the command again
 * (L-1).
 *
 * <p>Used only by the waiting thread. {@link #isReached} can block on a read.
 */
final class TurnLimit {
  /** The extra time for connecting, and again for the grant of a free election. */
  private static final Duration EXTRA = Duration.ofSeconds(10);

  /** Longer than the longest lease plus two turns over a store. Any lock delay is added to it. */
  private static final Duration STALLED = Duration.ofMinutes(2);

  private static final Duration READ_EVERY = Duration.ofMillis(200);
  private static final long READ_SECONDS = 5;

  private final RunConfig config;
  private final Coordinator coordinator;
  private final Output output;
  private final long startNanos = System.nanoTime();
  private Optional<Duration> connected = Optional.empty();
  private Optional<Duration> free = Optional.empty();
  private Duration nextRead = Duration.ZERO;
  private boolean loggedStalled;
  private Optional<ElectionView> seen = Optional.empty();

  TurnLimit(RunConfig config, Coordinator coordinator, Output output) {
    this.config = config;
    this.coordinator = coordinator;
    this.output = output;
  }

  /** Whether to give up waiting for the first turn. */
  boolean isReached() throws InterruptedException {
    Duration limit = config.patience().turn().orElseThrow();
    Duration now = Duration.ofNanos(System.nanoTime() - startNanos);
    CoordinatorHealth health = coordinator.health();
    if (health.state() != CoordinatorHealth.State.AVAILABLE) {
      boolean refused =
          health.state() != CoordinatorHealth.State.DEGRADED
              && !health.why().equals(CoordinatorHealth.NOT_TRIED);
      return now.compareTo(limit) >= 0 && (refused || now.compareTo(EXTRA) >= 0);
    }
    connected = connected.or(() -> Optional.of(now.compareTo(EXTRA) < 0 ? now : EXTRA));
    if (beyond(now, limit).isNegative()) {
      free = Optional.empty();
      return false;
    }
    if (now.compareTo(nextRead) < 0) {
      return false;
    }
    nextRead = now.plus(READ_EVERY);
    Optional<Elections.Listed> listed = find();
    seen = listed.map(Elections.Listed::view);
    // That may have been the first read, which shows when the server started.
    Duration beyond = beyond(now, limit);
    if (beyond.isNegative()) {
      return false;
    }
    if (listed.filter(Elections.Listed::stalled).isPresent()) {
      free = Optional.empty();
      return !keepsWaiting(listed.get().view(), beyond);
    }
    if (seen.filter(TurnLimit::isTaken).isPresent()) {
      return true;
    }
    free = free.or(() -> Optional.of(now));
    return now.minus(free.orElseThrow()).compareTo(EXTRA) >= 0;
  }

  /**
   * By how much the counted time exceeds the limit. A server in a crash loop gets a bounded time.
   */
  private Duration beyond(Duration now, Duration limit) {
    Duration counted =
        CoordinatorWiring.of(coordinator)
            .findStartupEndNanos(Duration.ZERO)
            .map(end -> Duration.ofNanos(end - startNanos))
            .filter(end -> end.compareTo(connected.orElseThrow()) > 0)
            .filter(end -> end.compareTo(limit.plus(STALLED)) < 0)
            .orElse(connected.orElseThrow());
    return now.minus(counted).minus(limit);
  }

  /** What blocked the election at the limit, as the end of a sentence; empty if unknown. */
  String obstacle() {
    return seen.filter(TurnLimit::isTaken)
        .map(view ->
            view.holder()
                .map(it -> ": '" + it.candidate() + "' leads with token " + it.token())
                .orElse(": " + ConditionsText.brief(view)))
        .orElse("");
  }

  private boolean keepsWaiting(ElectionView view, Duration beyond) {
    // A vacant election also looks stalled for the moment in which this process takes it.
    if (!loggedStalled && (isTaken(view) || beyond.toSeconds() >= 2)) {
      loggedStalled = true;
      output.note(
          "'"
              + config.election()
              + "' seems blocked by a dead process: waiting past the limit to take over");
    }
    long delayMillis = view.conditions().lockDelay().map(Conditions.LockDelay::millis).orElse(0L);
    return beyond.compareTo(STALLED.plusMillis(delayMillis)) < 0;
  }

  private static boolean isTaken(ElectionView view) {
    Conditions conditions = view.conditions();
    return view.holder()
        .map(holder -> !isThisProcess(holder))
        .orElse(conditions.paused() || conditions.heldOff() || conditions.lockDelay().isPresent());
  }

  /** Compares the process id and start time, because all hosts may share one candidate name. */
  private static boolean isThisProcess(ElectionView.Holder holder) {
    ProcessHandle process = ProcessHandle.current();
    long startMillis = process.info().startInstant().orElse(Instant.EPOCH).toEpochMilli();
    return Incarnation.find(holder.incarnation())
        .filter(it -> it.pid() == process.pid() && it.startMillis() == startMillis)
        .isPresent();
  }

  /** The election; empty if it does not exist or cannot be read. */
  private Optional<Elections.Listed> find() throws InterruptedException {
    try {
      return coordinator
          .elections()
          .find(config.election(), Freshness.LINEARIZABLE)
          .get(READ_SECONDS, TimeUnit.SECONDS)
          .value();
    } catch (ExecutionException | TimeoutException _) {
      return Optional.empty();
    }
  }
}

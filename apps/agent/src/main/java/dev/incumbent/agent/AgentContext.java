package dev.incumbent.agent;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.output.Output;
import dev.incumbent.spi.Secrets;
import dev.incumbent.threads.internal.Daemon;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.LongAdder;

/**
 * What the parts of one agent share. Its threads end with the process.
 *
 * @param grace how long work that the agent stops has to confirm
 * @param replies builds and sends the replies to long polls
 * @param workers runs what waits for a store, so that it delays no heartbeat
 * @param registrations starts candidacies, which wait for each other, so that no heartbeat does
 * @param losses counts the leaderships that ended before the application confirmed
 */
record AgentContext(
    Coordinator coordinator,
    LeaseTimings timings,
    Duration grace,
    Output output,
    ScheduledExecutorService timer,
    Executor replies,
    Executor workers,
    Executor registrations,
    Overload overload,
    AgentRejections rejections,
    IdleLimits idleLimits,
    LongAdder grants,
    LongAdder losses) {
  private static final int THREADS = 16;
  private static final long MIN_WALL_GAIN_MILLIS = 100;

  static AgentContext of(
      Coordinator coordinator, LeaseTimings timings, Duration grace, Output output) {
    AgentRejections rejections = new AgentRejections();
    var _ =
        CoordinatorWiring.of(coordinator)
            .reportProblems(() -> rejections.problems(coordinator.health()));
    return new AgentContext(
        coordinator,
        timings,
        grace,
        output,
        Daemon.readyTimer(it -> Daemon.thread("incumbent-agent-timer", it)),
        Daemon.pool(THREADS, it -> Daemon.thread("incumbent-agent-reply", it)),
        Daemon.pool(THREADS, it -> Daemon.thread("incumbent-agent-worker", it)),
        Daemon.pool(1, it -> Daemon.thread("incumbent-agent-registration", it)),
        new Overload(System::nanoTime, timings.deadlineNanos(0) / 2),
        rejections,
        new IdleLimits(output),
        new LongAdder(),
        new LongAdder());
  }

  /** The heartbeat timeout, unless a job has a longer lease: what one renewal earns. */
  long timeoutNanos() {
    return timings.deadlineNanos(0);
  }

  /** The TTL of a lease whose renewals earn that validity. */
  long ttlNanos(long validNanos) {
    return (long) ((validNanos + timings.margin().toNanos()) / (1 - timings.clockRateBound()));
  }

  /** Reports and logs that an application's work runs nowhere. */
  void reject(String cause) {
    if (rejections.add("agent", cause)) {
      output.warn(Secrets.mask(cause).replaceAll("\\p{Cc}+", " "));
    }
  }

  /** The tolerance of the wall-clock check of S-7. */
  long maxWallGainMillis() {
    return Math.max(MIN_WALL_GAIN_MILLIS, timings.margin().toMillis());
  }
}

package dev.incumbent.spring.internal.shards;

import dev.incumbent.election.Coordinator;
import dev.incumbent.internal.leader.CronTicks;
import dev.incumbent.internal.leader.LeaderOnlyMethod;
import dev.incumbent.internal.leader.LeaderOnlyMethod.CatchUp;
import dev.incumbent.internal.leader.LeaderOnlyMethod.Schedule;
import dev.incumbent.internal.leader.MethodCalls;
import dev.incumbent.internal.leader.SkippedCalls;
import dev.incumbent.internal.leader.WorkWatch;
import dev.incumbent.shards.NotOwnerException;
import dev.incumbent.shards.Shard;
import dev.incumbent.shards.Shards;
import dev.incumbent.spring.LeaderElections;
import dev.incumbent.spring.PerShard;
import dev.incumbent.spring.internal.Libraries;
import dev.incumbent.spring.internal.jpa.BodyConnections;
import dev.incumbent.spring.internal.jpa.OpenView;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ReflectionUtils;

/**
 * Runs one {@link PerShard} method for the owned shards. It catches up on shards that arrive
 * between two calls, leaves shards that keep failing to other replicas, and reports slow runs.
 *
 * <p>Threads: thread-safe; {@link #check} by one thread at a time.
 */
final class PerShardMethod {
  private static final Logger LOG = System.getLogger(PerShard.class.getName());

  /** One outage fails thousands of shards in the same way. */
  private static final int MAX_REPORTED = 10;

  private static final long SLOW_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Longer than the repair of a member that died before a tick. */
  private static final Duration REPAIR_TIME = Duration.ofMinutes(5);

  private final LeaderOnlyMethod method;
  private final CronTicks ticks;
  private final InstantSource clock;
  private final Shards shards;
  private final int maxFailures;
  private final SkippedCalls skipped;
  private final MethodCalls calls;
  private final PerShardCallers callers;
  private final BeanFactory beans;
  private final Map<Integer, Integer> failuresInARow = new ConcurrentHashMap<>();
  private final Set<Run> running = ConcurrentHashMap.newKeySet();

  /** By bean, for a method that catches up. */
  private final Map<Object, Call> latest = Collections.synchronizedMap(new IdentityHashMap<>());

  /** The latest cron tick, for as long as an arriving shard may have missed it. */
  private final AtomicReference<Optional<Tick>> latestTick =
      new AtomicReference<>(Optional.empty());

  private record Tick(Instant at, Call call) {}

  PerShardMethod(
      LeaderOnlyMethod method, Shards shards, int maxFailures, LeaderElections elections) {
    this.method = method;
    ticks = new CronTicks(method.timing().crons());
    clock = elections::now;
    this.shards = shards;
    this.maxFailures = maxFailures;
    skipped = elections.newSkippedCalls();
    calls = elections.watch().calls(new GroupDuty(shards), method);
    callers = new PerShardCallers(method.name(), shards, elections.misuses());
    beans = elections.beans();
    elections.startWatch();
  }

  private record GroupDuty(Shards shards) implements WorkWatch.Duty {
    @Override
    public boolean isHeld() {
      return shards.status().owned() > 0;
    }

    @Override
    public CompletionStage<Boolean> isVacant(Coordinator coordinator) {
      // Shards that are moving are unowned for a moment.
      return CompletableFuture.completedStage(shards.status().longestUnowned().toSeconds() > 1);
    }

    @Override
    public void publishError(Optional<String> error) {
      shards.publishError(error);
    }

    @Override
    public void setSuspended(boolean suspended) {
      shards.setSuspended(suspended);
    }
  }

  void invoke(ProxyMethodInvocation invocation) throws Throwable {
    if (method.schedule() == Schedule.NONE && method.catchUp() == CatchUp.NEVER) {
      // The application's own code needs the shards, which ends a default wait for readiness.
      var _ = shards.awaitOwner(0, Duration.ZERO);
    }
    callers.check(shards.owned().size());
    Call call = new Call(invocation);
    if (method.catchUp() != CatchUp.NEVER) {
      latest.put(call.bean, call);
      skipped.awaitTurn(call.bean, method);
    }
    ticks
        .findLatest(clock.instant())
        .ifPresent(it -> latestTick.set(Optional.of(new Tick(it, call))));
    call.run();
    calls.clearError();
    callers.check(call.visited.size());
  }

  /** Starts the catch-up calls that are due, and warns about runs that hold up other shards. */
  void check(long nowNanos) {
    running.forEach(it -> it.warnIfSlow(nowNanos));
    Objects.requireNonNull(latestTick.get()).filter(it -> !it.call.busy).ifPresent(this::checkTick);
    for (Call call : new ArrayList<>(latest.values())) {
      if (!call.busy && !call.visited.containsAll(shards.owned())) {
        call.busy = true;
        skipped.keep(call.bean, method, call::catchUp);
        skipped.catchUp();
      }
    }
  }

  /** Shards record no ticks, so a new owner cannot know whether the previous one ran this one. */
  private void checkTick(Tick tick) {
    List<Integer> arrived = shards.owned().stream().filter(tick.call.visited::add).toList();
    if (!arrived.isEmpty()) {
      LOG.log(
          Level.WARNING,
          "%s has possibly missed its tick at %s for %s shards of '%s' that have arrived since, starting with %s. See docs/guides/shards.md#nightly-work-on-every-shard."
              .formatted(
                  method.name(),
                  tick.at,
                  arrived.size(),
                  shards.name(),
                  arrived.stream().limit(MAX_REPORTED).toList()));
    } else if (clock.instant().isAfter(tick.at.plus(REPAIR_TIME))
        && shards.status().unowned() == 0) {
      latestTick.updateAndGet(it -> it.filter(other -> !other.equals(tick)));
    }
  }

  /** One call of the method, which runs at most once for each shard. */
  private final class Call {
    private final ProxyMethodInvocation invocation;
    private final Object bean;
    private final Set<Integer> visited = ConcurrentHashMap.newKeySet();
    private final Set<Integer> moved = new ConcurrentSkipListSet<>();
    private volatile boolean busy = true;

    Call(ProxyMethodInvocation invocation) {
      this.invocation = invocation;
      this.bean = Objects.requireNonNull(invocation.getThis());
    }

    void catchUp() {
      try {
        // A newer call replaces this one, and must not overlap with it.
        if (equals(latest.get(bean))) {
          run();
        }
      } catch (RuntimeException e) {
        throw e;
      } catch (Throwable t) {
        if (t instanceof InterruptedException) {
          Thread.currentThread().interrupt();
        }
        throw new UndeclaredThrowableException(t);
      }
    }

    void run() throws Throwable {
      Throwable first = null;
      List<Integer> newlyFailing = new ArrayList<>();
      for (int shard : shards.owned()) {
        try {
          runOnce(shard, newlyFailing);
        } catch (InterruptedException e) {
          throw e;
        } catch (Throwable t) {
          if (first == null) {
            first = t;
          } else if (!first.equals(t) && first.getSuppressed().length < MAX_REPORTED) {
            first.addSuppressed(t);
          }
        }
      }
      busy = false;
      warnOfMissed();
      if (!newlyFailing.isEmpty()) {
        LOG.log(
            Level.WARNING,
            "%s failed for %s more of the shards of '%s', starting with %s."
                .formatted(
                    method.name(),
                    newlyFailing.size(),
                    shards.name(),
                    newlyFailing.stream().limit(MAX_REPORTED).toList()));
      }
      if (first != null) {
        throw first;
      }
    }

    /** The new owner of a shard repeats only the calls that catch up. */
    private void warnOfMissed() {
      if (method.catchUp() == CatchUp.NEVER && !moved.isEmpty()) {
        LOG.log(
            Level.WARNING,
            "%s did not run for %s shards of '%s' that moved during the call: %s. Their new owners do not repeat it. See docs/guides/shards.md#nightly-work-on-every-shard."
                .formatted(method.name(), moved.size(), shards.name(), moved));
      }
    }

    /** Skips a shard that has moved since the list was taken. */
    private void runOnce(int shard, List<Integer> newlyFailing) throws Exception {
      if (visited.contains(shard)) {
        return;
      }
      AtomicBoolean begun = new AtomicBoolean();
      try {
        shards.call(
            shard,
            () -> {
              begun.set(true);
              visited.add(shard);
              Shard current = Shard.current();
              return calls.track(
                  method.name() + " for shard " + shard,
                  current.leadership(),
                  () -> {
                    proceed(current, newlyFailing);
                    return shard;
                  });
            });
      } catch (NotOwnerException e) {
        if (begun.get()) {
          throw e;
        }
        moved.add(shard);
      }
    }

    private void proceed(Shard shard, List<Integer> newlyFailing) throws Exception {
      Run run = new Run(shard.number());
      running.add(run);
      try (var view =
              Libraries.HAS_SPRING_JDBC ? new OpenView(beans, invocation.getArguments()) : null;
          var connections = new BodyConnections()) {
        var _ = connections.finish(invocation.invocableClone().proceed());
        if (view != null) {
          view.finish(shard);
        }
        failuresInARow.remove(shard.number());
      } catch (Throwable t) {
        if (method.isJob() && shard.stopSignal().cause().isEmpty()) {
          failed(shard.number(), newlyFailing);
        }
        ReflectionUtils.rethrowException(t);
      } finally {
        running.remove(run);
      }
    }
  }

  private void failed(int shard, List<Integer> newlyFailing) {
    shards.countFailure();
    int failures = failuresInARow.merge(shard, 1, Integer::sum);
    if (failures == 1) {
      newlyFailing.add(shard);
    }
    if (maxFailures > 0 && failures >= maxFailures) {
      shards.giveUp(shard);
    }
  }

  /** The method while it runs for one shard. */
  private final class Run {
    private final int shard;
    private final long startNanos = System.nanoTime();
    private long limitNanos = SLOW_NANOS;

    Run(int shard) {
      this.shard = shard;
    }

    void warnIfSlow(long nowNanos) {
      long nanos = nowNanos - startNanos;
      if (nanos >= limitNanos) {
        limitNanos = 2 * nanos;
        LOG.log(
            Level.WARNING,
            ("%s has been running for shard %s of '%s' for %s s. This replica's other shards wait"
                    + " until it returns, so give its remote calls a timeout.")
                .formatted(
                    method.name(), shard, shards.name(), TimeUnit.NANOSECONDS.toSeconds(nanos)));
      }
    }
  }
}

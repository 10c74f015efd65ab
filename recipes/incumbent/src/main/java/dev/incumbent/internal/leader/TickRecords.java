package dev.incumbent.internal.leader;

import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Makes up for the cron ticks of one election that no leader has started (L-12).
 *
 * <p>The election's recorded run serves as a mark: its leader has started no tick after it. A
 * leader stores one when it is elected, and raises it before it starts a tick. A mark counts only
 * if it has the predecessor's token, because any other leader may have run ticks without recording
 * them. Renewals prove nothing: a leader can run a tick after its last one.
 *
 * <p>Threads: thread-safe. Only a leader takes the lock, under which it waits for the coordinator
 * until its lease ends at most.
 */
final class TickRecords {
  private static final long POLL_MILLIS = 100;

  /** How long a tick is assumed to wait for its scheduler at most. It affects only a warning. */
  private static final Duration LONGEST_DELAY = Duration.ofHours(1);

  private static final String POSSIBLY_MISSED =
      "%s has possibly missed its tick at %s, because %s. Check whether it ran, or use @ClusterJob.";

  private record SkippedTick(Object bean, LeaderOnlyMethod method, Instant at, Runnable again) {
    @SuppressWarnings("ReferenceEquality") // Two beans can be equal.
    boolean isOf(Object otherBean, LeaderOnlyMethod otherMethod) {
      return bean == otherBean && method.equals(otherMethod);
    }
  }

  private final SkippedCalls calls;
  private final InstantSource clock;
  private final Supplier<Optional<Elections>> coordinator;
  private final Runnable catchUpAgain;
  private final Logger log;
  private final Map<LeaderOnlyMethod, CronTicks> methods = new ConcurrentHashMap<>();

  /** The latest of each bean's method. */
  private final List<SkippedTick> skipped = new CopyOnWriteArrayList<>();

  private final ReentrantLock lock = new ReentrantLock();

  /** The leadership that the following fields describe. The lock guards them all. */
  private Optional<Leadership> current = Optional.empty();

  /** Empty if it records nothing. */
  private Optional<Elections> records = Optional.empty();

  private Optional<Instant> predecessorsMark = Optional.empty();
  private boolean endedSoonAfterMark;
  private Instant mark = Instant.EPOCH;

  TickRecords(
      SkippedCalls calls,
      InstantSource clock,
      Supplier<Optional<Elections>> coordinator,
      Runnable catchUpAgain,
      Logger log) {
    this.log = log;
    this.calls = calls;
    this.clock = clock;
    this.coordinator = coordinator;
    this.catchUpAgain = catchUpAgain;
  }

  void add(LeaderOnlyMethod method) {
    if (!method.timing().crons().isEmpty()) {
      methods.computeIfAbsent(method, it -> new CronTicks(it.timing().crons()));
    }
  }

  private Optional<Instant> findTick(LeaderOnlyMethod method) {
    return Optional.ofNullable(methods.get(method)).flatMap(it -> it.findLatest(clock.instant()));
  }

  /** Keeps a skipped call if it stands for a tick, and returns whether it does. */
  synchronized boolean keep(Object bean, LeaderOnlyMethod method, Runnable again) {
    Optional<Instant> tick = findTick(method);
    skipped.removeIf(it -> it.isOf(bean, method));
    tick.ifPresent(at -> skipped.add(new SkippedTick(bean, method, at, again)));
    return tick.isPresent();
  }

  /**
   * Returns when the call's tick is recorded.
   *
   * @throws LeadershipLostException if the leadership ends first; the call must not start
   */
  void beforeCall(Object bean, LeaderOnlyMethod method, Leadership leadership) {
    Optional<Instant> tick = findTick(method);
    if (tick.isEmpty()) {
      return;
    }
    skipped.removeIf(it -> it.isOf(bean, method));
    lock.lock();
    try {
      begin(leadership);
      raiseMark(leadership, tick.get());
    } catch (LeadershipLostException e) {
      // The record may have been stored all the same.
      warn(method, tick.get(), "the leadership ended while it was being recorded");
      throw e;
    } finally {
      lock.unlock();
    }
  }

  /** Records the election, and starts the ticks that are due. Does not block. */
  void catchUp(Leadership leadership) {
    if (!methods.isEmpty()) {
      Daemon.start("incumbent-cron-ticks", () -> makeUp(leadership));
    }
  }

  private void makeUp(Leadership leadership) {
    lock.lock();
    try {
      begin(leadership);
      if (leadership.stopSignal().isSet()) {
        return; // No call can start, so the next leadership decides.
      }
      List<SkippedTick> all = List.copyOf(skipped);
      for (SkippedTick tick : all) {
        if (!skipped.removeIf(it -> it.again().equals(tick.again()))) {
          continue; // A newer call has replaced it.
        }
        if (predecessorsMark.isEmpty()) {
          warn(tick.method(), tick.at(), "there is no record of the previous leader's ticks");
        } else if (isMissed(tick)) {
          calls.keep(tick.bean(), tick.method(), () -> run(tick, leadership));
          calls.catchUp();
        } else if (endedSoonAfterMark && all.stream().anyMatch(it -> mayHide(it, tick))) {
          warn(
              tick.method(),
              tick.at(),
              "another method may have delayed it until the leader changed");
        }
      }
    } catch (LeadershipLostException e) {
      log.log(Level.DEBUG, "The next leadership decides about the skipped ticks", e);
    } finally {
      lock.unlock();
    }
  }

  private boolean isMissed(SkippedTick tick) {
    return predecessorsMark.filter(tick.at()::isAfter).isPresent();
  }

  /** Methods share the mark, so one tick's record also covers those that were waiting. */
  private boolean mayHide(SkippedTick other, SkippedTick tick) {
    return !other.isOf(tick.bean(), tick.method())
        && predecessorsMark.equals(Optional.of(other.at()));
  }

  /** If a busy scheduler has delayed it beyond its leadership, another may have made up for it. */
  private void run(SkippedTick tick, Leadership decidedBy) {
    if (decidedBy.stopSignal().isSet()) {
      keep(tick.bean(), tick.method(), tick.again());
      catchUpAgain.run();
    } else {
      tick.again().run();
    }
  }

  /** Reads the predecessor's mark, before this leadership's first one replaces it. */
  private void begin(Leadership leadership) {
    leadership.requireValid();
    if (current.equals(Optional.of(leadership))) {
      return;
    }
    records = coordinator.get();
    Optional<ElectionView> view =
        ask(leadership, it -> it.find(leadership.election(), Freshness.LINEARIZABLE))
            .flatMap(read -> read.value().map(Elections.Listed::view));
    mark = view.flatMap(ElectionView::lastRun).map(TickRecords::markOf).orElse(Instant.EPOCH);
    predecessorsMark = view.flatMap(TickRecords::findPredecessorsMark);
    endedSoonAfterMark =
        view.flatMap(it -> it.history().stream().findFirst())
            .filter(it -> it.endedAtMillis() < mark.plus(LONGEST_DELAY).toEpochMilli())
            .isPresent();
    // Just above the old mark, a missed tick stays missed if this leader fails before it too.
    Instant least = mark.plusMillis(1);
    Instant now = clock.instant();
    boolean keepsMark = now.isBefore(least) || skipped.stream().anyMatch(this::isMissed);
    raiseMark(leadership, keepsMark ? least : now);
    current = Optional.of(leadership);
  }

  /** A store's rollback can have lost the predecessor's later marks. */
  private static Optional<Instant> findPredecessorsMark(ElectionView view) {
    return view.history().stream()
        .findFirst()
        .filter(past -> past.reason() != EndReason.RESTORED)
        .flatMap(past -> view.lastRun().filter(it -> it.token().equals(past.token())))
        .map(TickRecords::markOf);
  }

  private static Instant markOf(ElectionView.Run run) {
    return Instant.ofEpochMilli(run.beganAtMillis());
  }

  private void raiseMark(Leadership leadership, Instant to) {
    if (to.isAfter(mark)) {
      var _ = ask(leadership, it -> it.recordRun(leadership, to));
      mark = to;
    }
  }

  /**
   * Repeats the request while the leadership is valid. If its first mark is refused, it records
   * none.
   */
  private <T> Optional<T> ask(
      Leadership leadership, Function<Elections, CompletableFuture<T>> request) {
    while (records.isPresent()) {
      try {
        return Optional.ofNullable(await(leadership, request.apply(records.get())));
      } catch (RejectedException e) {
        if (current.equals(Optional.of(leadership))) {
          throw e; // The stored mark would let a successor repeat this tick.
        }
        String cause = "Cannot record the cron ticks of '%s', so a failover can miss one. %s";
        log.log(Level.WARNING, cause.formatted(leadership.election(), e.getMessage()));
        records = Optional.empty();
      } catch (LeadershipLostException e) {
        throw e;
      } catch (IncumbentException _) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        leadership.requireValid();
      }
    }
    return Optional.empty();
  }

  private static <T> T await(Leadership leadership, CompletableFuture<T> answer) {
    while (true) {
      try {
        return answer.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException _) {
        leadership.requireValid();
      } catch (ExecutionException e) {
        throw e.getCause() instanceof IncumbentException known
            ? known
            : new IllegalStateException("Cannot record a cron tick", e.getCause());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("A cron tick was interrupted before it started", e);
      }
    }
  }

  private void warn(LeaderOnlyMethod method, Instant tick, String why) {
    log.log(Level.WARNING, POSSIBLY_MISSED.formatted(method.name(), tick, why));
  }
}

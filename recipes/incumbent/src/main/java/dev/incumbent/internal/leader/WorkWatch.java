package dev.incumbent.internal.leader;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.WorkProblem.Kind;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.internal.Misuses;
import dev.incumbent.internal.leader.LeaderOnlyMethod.CatchUp;
import dev.incumbent.internal.leader.LeaderOnlyMethod.Schedule;
import dev.incumbent.internal.leader.SuspensionPolicy.MethodProgress;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports {@code @LeaderOnly} and {@code @PerShard} methods that fail or hang, and applies the
 * {@link SuspensionPolicy} to each election and shard group (L-6). Once the replica is switched
 * off, it reports those that no other serves. It counts its own checks, one a second, so that a
 * paused process does not look blocked.
 *
 * <p>Threads: thread-safe.
 */
public final class WorkWatch {
  private static final Duration HEARTBEAT = Duration.ofSeconds(2);
  private static final int REPORT_CHECKS = 60;

  /** An error's text can differ in every call, and publishing it is a write. */
  private static final int REPUBLISH_CHECKS = 30;

  private static final int VACANCY_CHECKS = 5;
  private static final int VACANT_READS = 4;
  private static final String UNSERVED =
      "This replica is out of service, and no other has taken over '%s'. Switch one on.";
  private static final String STARVED =
      "The scheduler of %s has had no free thread for %s s. Look for a task that hangs, or raise %s.";
  private static final String SUSPENDED =
      "An abandoned call of %s blocks the scheduled methods of '%s'. This replica leaves them to the others until it returns.";

  /** An election or a shard group. No method blocks. */
  public interface Duty {
    boolean isHeld();

    CompletionStage<Boolean> isVacant(Coordinator coordinator);

    void publishError(Optional<String> error);

    void setSuspended(boolean suspended);

    /** Called once a second. */
    default void check(long nowNanos) {}

    /** The problems that are not those of a method. */
    default List<WorkProblem> problems(long nowNanos) {
      return List.of();
    }
  }

  private final LeaderFramework framework;
  private final Logger log;
  private final Map<Duty, DutyState> duties = new ConcurrentHashMap<>();

  /** The checks since each scheduler last had a free thread, by its qualifier. */
  private final Map<String, AtomicInteger> heartbeats = new ConcurrentHashMap<>();

  private final Misuses misuses;
  private final List<Runnable> onStop = new ArrayList<>();
  private @Nullable Coordinator coordinator;

  WorkWatch(LeaderFramework framework, Misuses misuses) {
    this.framework = framework;
    log = misuses.log();
    this.misuses = misuses;
  }

  /** Watches the method from the first call on. */
  public MethodCalls calls(Duty duty, LeaderOnlyMethod method) {
    return duties
        .computeIfAbsent(duty, it -> new DutyState(it, method.election()))
        .methods
        .computeIfAbsent(method, MethodCalls::new);
  }

  public List<LeaderOnlyMethod> methods() {
    return duties.values().stream().flatMap(it -> it.methods.keySet().stream()).toList();
  }

  public boolean isEmpty() {
    return duties.isEmpty() && misuses.problems().isEmpty();
  }

  synchronized void start(Coordinator coordinator, ScheduledExecutorService timer) {
    if (onStop.isEmpty()) {
      this.coordinator = coordinator;
      onStop.add(
          CoordinatorWiring.of(coordinator).reportProblems(() -> problems(System.nanoTime()))
              ::close);
      cancelOnStop(timer.scheduleWithFixedDelay(this::check, 1, 1, TimeUnit.SECONDS));
    }
  }

  private void cancelOnStop(Future<?> task) {
    onStop.add(() -> task.cancel(false));
  }

  public synchronized void stop() {
    onStop.forEach(Runnable::run);
    onStop.clear();
    heartbeats.clear();
  }

  public List<WorkProblem> problems(long nowNanos) {
    List<WorkProblem> problems = new ArrayList<>(misuses.problems());
    duties.values().forEach(it -> it.addProblems(problems, nowNanos));
    return problems;
  }

  public synchronized void check() {
    if (onStop.isEmpty()) {
      return;
    }
    heartbeats.values().forEach(AtomicInteger::incrementAndGet);
    Optional<MethodCalls> abandoned =
        duties.values().stream().flatMap(DutyState::all).filter(MethodCalls::isAbandoned).findAny();
    for (DutyState state : duties.values()) {
      try {
        state.duty.check(System.nanoTime());
        state.publishError();
        state.checkVacancy(Objects.requireNonNull(coordinator));
        state.checkSuspension(abandoned.map(it -> it.method().name()));
        state.scheduled().forEach(it -> startHeartbeat(it.method().scheduler()));
      } catch (RuntimeException e) {
        // The scheduler or the client is shutting down.
        log.log(Level.DEBUG, "Cannot check '" + state.name + "'", e);
      }
    }
  }

  private void startHeartbeat(String qualifier) {
    if (!heartbeats.containsKey(qualifier)) {
      AtomicInteger missed = new AtomicInteger();
      framework
          .findScheduler()
          .flatMap(it -> it.repeat(qualifier, () -> missed.set(0), HEARTBEAT))
          .ifPresent(task -> {
            cancelOnStop(task);
            heartbeats.put(qualifier, missed);
          });
    }
  }

  private int missedChecks(MethodCalls calls) {
    AtomicInteger missed = heartbeats.get(calls.method().scheduler());
    return missed == null ? 0 : missed.get();
  }

  private final class DutyState {
    private final Duty duty;
    private final String name;
    private final Map<LeaderOnlyMethod, MethodCalls> methods = new ConcurrentHashMap<>();
    private volatile SuspensionPolicy suspension = SuspensionPolicy.SERVING;
    private Optional<String> published = Optional.empty();
    private final AtomicInteger vacantReads = new AtomicInteger();
    private long checks;

    DutyState(Duty duty, String name) {
      this.duty = duty;
      this.name = name;
    }

    Stream<MethodCalls> all() {
      return methods.values().stream();
    }

    Stream<MethodCalls> scheduled() {
      return all().filter(it -> it.method().schedule() == Schedule.ON);
    }

    /** A former leader keeps an error only if a scheduled call will clear it. */
    Stream<String> errors() {
      return all()
          .filter(it -> it.findError().isPresent())
          .filter(it -> it.method().schedule() == Schedule.ON || duty.isHeld())
          .flatMap(it -> it.findError().stream());
    }

    void publishError() {
      Optional<String> error = errors().findFirst();
      if (++checks % REPUBLISH_CHECKS == 0 || error.isPresent() != published.isPresent()) {
        published = error;
      }
      duty.publishError(published);
    }

    /** A read that fails changes nothing: the client reports the outage. */
    void checkVacancy(Coordinator coordinator) {
      if (!framework.wasSwitchedOff()) {
        vacantReads.set(0);
      } else if (checks % VACANCY_CHECKS == 0) {
        var _ = duty.isVacant(coordinator).thenAccept(this::countVacancy);
      }
    }

    private void countVacancy(boolean isVacant) {
      if (vacantReads.updateAndGet(it -> isVacant ? it + 1 : 0) == VACANT_READS) {
        log.log(Level.WARNING, UNSERVED.formatted(name));
      }
    }

    /** Repeats a suspension at every check, because a call or a restart may have ended it. */
    void checkSuspension(Optional<String> abandoned) {
      Stream<MethodProgress> progress =
          scheduled().map(it -> new MethodProgress(it.isStuck(), it.isWorking(), missedChecks(it)));
      boolean wasSuspended = suspension.blocker().isPresent();
      suspension = suspension.afterCheck(abandoned, progress.toList());
      if (wasSuspended) {
        duty.setSuspended(suspension.blocker().isPresent());
      } else if (suspension.blocker().isPresent()) {
        log.log(Level.WARNING, SUSPENDED.formatted(suspension.blocker().get(), name));
        duty.setSuspended(true);
      }
    }

    void addProblems(List<WorkProblem> problems, long nowNanos) {
      errors().forEach(it -> problems.add(new WorkProblem(Kind.FAILING, name, it)));
      all().forEach(it -> problems.addAll(it.hungCalls(nowNanos)));
      problems.addAll(duty.problems(nowNanos));
      if (vacantReads.get() >= VACANT_READS) {
        problems.add(new WorkProblem(Kind.CANNOT_START, name, UNSERVED.formatted(name)));
      }
      suspension
          .blocker()
          .map(it -> SUSPENDED.formatted(it, name))
          .or(this::findStarved)
          .ifPresent(it -> problems.add(new WorkProblem(Kind.SCHEDULER_BLOCKED, name, it)));
    }

    /** Not a method with a cron expression, which is rarely due while another one runs. */
    private Optional<String> findStarved() {
      return scheduled()
          .filter(it -> it.method().catchUp() == CatchUp.SCHEDULED && !it.isWorking())
          .filter(it -> missedChecks(it) >= REPORT_CHECKS && duty.isHeld())
          .findAny()
          .map(it ->
              STARVED.formatted(
                  it.method().name(), missedChecks(it), framework.poolSizeProperty()));
    }
  }
}

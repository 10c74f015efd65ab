package dev.incumbent.quarkus.internal;

import static dev.incumbent.error.FailureCode.REJECTED;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.internal.EndLog;
import dev.incumbent.internal.Misuses;
import dev.incumbent.internal.leader.LeaderEngine;
import dev.incumbent.internal.leader.LeaderFramework;
import dev.incumbent.internal.leader.LeaderOnlyMethod;
import dev.incumbent.internal.leader.LeaderOnlyMethod.CatchUp;
import dev.incumbent.internal.leader.LeaderOnlyMethod.Schedule;
import dev.incumbent.internal.leader.LeaderOnlyMethod.Timing;
import dev.incumbent.quarkus.LeaderOnly;
import dev.incumbent.quarkus.internal.AnnotatedMethods.BeanMethod;
import dev.incumbent.threads.internal.Daemon;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.BeforeDestroyed;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Shutdown;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Singleton;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Describes the {@link LeaderOnly} methods to the {@link LeaderEngine}, and starts and stops it
 * with the application. Thread-safe.
 */
@Singleton
final class LeaderMethods implements LeaderFramework {
  private static final String NOT_DRAINED =
      "A @LeaderOnly method is still running %s s after its stop signal, and has only the rest of its lease. Make it check the stop signal, or raise quarkus.shutdown.timeout.";
  private static final String DROPPED =
      "%s does not catch up, because its schedule is paused or the application is shutting down.";

  final Misuses misuses = new Misuses(LeaderOnly.class.getPackageName());
  final LeaderEngine engine = new LeaderEngine(this, misuses);
  final Map<Method, LeaderOnlyMethod> declared = new ConcurrentHashMap<>();

  private final List<BeanMethod> beans = new CopyOnWriteArrayList<>();
  private final Map<List<?>, AtomicInteger> running = new ConcurrentHashMap<>();

  /** Starts each election that waits for a halted scheduler. */
  private final Map<String, Runnable> halted = new ConcurrentHashMap<>();

  private final QuarkusSettings settings;
  private volatile Duration drainTimeout = Duration.ZERO;
  private volatile boolean campaigns;
  private volatile boolean closing;
  private volatile boolean stopped;

  LeaderMethods(QuarkusSettings settings) {
    this.settings = settings;
  }

  void campaign(
      @Observes @Priority(ReplicaLifecycle.START) Startup event,
      AnnotatedMethods methods,
      QuarkusDatabase database,
      Incumbent incumbent) {
    campaigns = settings.campaigns();
    drainTimeout = settings.shutdownTimeout();
    Map<String, LeadOptions> options = new HashMap<>();
    methods.forEach(
        LeaderOnly.class,
        it -> {
          LeaderOnlyMethod method = declared.computeIfAbsent(it.method(), this::describe);
          beans.add(it);
          engine.register(List.of(method));
          options.put(
              method.election(), settings.electionOptions(database.fences(method.fences())));
        });
    if (campaigns) {
      Consumer<Set<String>> start =
          it -> engine.start(incumbent, settings.owners(), it, options::get);
      declared.values().stream()
          .filter(it -> it.schedule() == Schedule.ON && settings.isSchedulerHalted())
          .forEach(it -> halted.put(it.election(), () -> start.accept(Set.of(it.election()))));
      Set<String> others = new HashSet<>(options.keySet());
      others.removeAll(halted.keySet());
      start.accept(others);
    }
    if (!options.isEmpty()) {
      engine.startWatch(incumbent.coordinator());
    }
  }

  /** A halted scheduler may never be resumed, so its replica campaigns from the first call on. */
  void startIfHalted(String election) {
    Optional.ofNullable(halted.remove(election)).ifPresent(Runnable::run);
  }

  private LeaderOnlyMethod describe(Method method) {
    LeaderOnly annotation = method.getAnnotation(LeaderOnly.class);
    String name = AnnotatedMethods.name(method);
    String resolved = new ElectionName(settings.resolve(annotation.value())).composed().value();
    String election = LeaderOnlyMethod.requireEvaluated(resolved, name);
    List<String> fences = settings.resolve(annotation.fences());
    if (hasQuarkusSchedule(method)) {
      return new QuarkusSchedules(method, settings).describe(name, election, fences);
    }
    return new LeaderOnlyMethod(
        name,
        election,
        // Such as the annotation of quarkus-spring-scheduled.
        AnnotatedMethods.has(method, "Schedule[ds]") ? Schedule.ON : Schedule.NONE,
        method.getReturnType() == void.class,
        method.getParameterCount() == 0,
        isCalledAtStartup(method) ? CatchUp.STARTUP : CatchUp.NEVER,
        Timing.NONE,
        Optional.empty(),
        fences);
  }

  static boolean hasQuarkusSchedule(Method method) {
    return Stream.of(method.getAnnotations())
        .anyMatch(it -> it.annotationType().getName().startsWith("io.quarkus.scheduler.Scheduled"));
  }

  private static boolean isCalledAtStartup(Method method) {
    return AnnotatedMethods.has(method, "Startup")
        || Stream.of(method.getParameters())
            .filter(it -> it.isAnnotationPresent(Observes.class))
            .map(it -> it.getType().getName())
            .anyMatch(Set.of(Startup.class.getName(), "io.quarkus.runtime.StartupEvent")::contains);
  }

  /** Counts the calls of one bean's method and trigger. */
  AtomicInteger running(List<?> key) {
    return running.computeIfAbsent(key, _ -> new AtomicInteger());
  }

  /** Several beans can inherit a method, and Quarkus intercepts each in a subclass of its own. */
  Runnable again(Class<?> subclass, Method method, Object[] arguments) {
    return () -> {
      if (closing || (hasQuarkusSchedule(method) && QuarkusSchedules.isPaused(method))) {
        misuses.log().log(Level.INFO, DROPPED.formatted(AnnotatedMethods.name(method)));
        return;
      }
      try {
        for (BeanMethod it : beans) {
          if (it.method().equals(method) && it.bean().getBeanClass() == subclass.getSuperclass()) {
            it.invoke(arguments);
          }
        }
      } catch (RuntimeException e) {
        throw e;
      } catch (Exception e) {
        throw new UndeclaredThrowableException(e);
      }
    };
  }

  void beginShutdown(@Observes @Priority(Integer.MIN_VALUE) Shutdown event) {
    closing = true;
  }

  /**
   * After the application's observers of the shutdown, which may be leader-only too. A call that
   * outlasts the timeout has the rest of its lease.
   */
  void drain(@Observes @Priority(Integer.MAX_VALUE - 1) Shutdown event) {
    if (!stopped) {
      closing = true;
      stopped = true;
      engine.watch().stop();
      try {
        engine.stop(LeaderEngine.SHUTDOWN).get(drainTimeout.toNanos(), TimeUnit.NANOSECONDS);
      } catch (ExecutionException | TimeoutException _) {
        misuses.log().log(Level.WARNING, NOT_DRAINED.formatted(drainTimeout.toSeconds()));
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
      engine.close();
    }
  }

  /** Before {@link ReplicaLifecycle} closes the coordinator. */
  void drainAfterFailedStart(
      @Observes @Priority(0) @BeforeDestroyed(ApplicationScoped.class) Object event) {
    drain(new Shutdown());
  }

  @Override
  public Duration startupWait() {
    return settings.startupWait();
  }

  @Override
  public int maxFailures() {
    return settings.maxFailures();
  }

  @Override
  public boolean mayCampaign() {
    return campaigns && !stopped;
  }

  @Override
  public boolean isClosing() {
    return closing;
  }

  /** Quarkus' scheduler also gives each call a thread of its own. */
  @Override
  public Optional<MethodScheduler> findScheduler() {
    return Optional.of((_, task) -> Daemon.start("incumbent-catch-up", task));
  }

  @Override
  public LeaderEvents newEvents() {
    return (_, leadership) ->
        misuses.log().log(Level.INFO, "Started leading " + EndLog.describe(leadership));
  }

  @Override
  public RuntimeException notLeading(String message) {
    return Failure.of(REJECTED, message).toException();
  }

  @Override
  public String startupHooks() {
    return "an observer of StartupEvent";
  }

  @Override
  public String poolSizeProperty() {
    return "quarkus.thread-pool.max-threads";
  }
}

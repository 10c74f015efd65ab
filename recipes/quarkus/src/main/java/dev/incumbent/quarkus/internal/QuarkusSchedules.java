package dev.incumbent.quarkus.internal;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import dev.incumbent.internal.leader.CronTicks;
import dev.incumbent.internal.leader.LeaderOnlyMethod;
import dev.incumbent.internal.leader.LeaderOnlyMethod.CatchUp;
import dev.incumbent.internal.leader.LeaderOnlyMethod.Schedule;
import dev.incumbent.internal.leader.LeaderOnlyMethod.Timing;
import io.quarkus.arc.Arc;
import io.quarkus.scheduler.Scheduled;
import io.quarkus.scheduler.ScheduledExecution;
import io.quarkus.scheduler.Scheduler;
import java.lang.reflect.Method;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads a method's {@code @Scheduled} annotations as Quarkus does. Only this class names the
 * scheduler, which an application may lack.
 */
record QuarkusSchedules(Method method, QuarkusSettings settings) {
  private static final String OFF = "(?i)off|disabled";
  private static final Set<Class<?>> ALWAYS_DUE =
      Set.of(Scheduled.Never.class, Scheduled.ApplicationNotRunning.class);

  LeaderOnlyMethod describe(String name, String election, List<String> fences) {
    boolean isEnabled = settings.quarkus("scheduler.enabled", Boolean.class).orElse(true);
    List<Scheduled> active =
        Stream.of(method.getAnnotationsByType(Scheduled.class))
            .filter(it -> isEnabled && !resolve(isCron(it) ? it.cron() : it.every()).matches(OFF))
            .toList();
    // Only Quarkus can ask the application's predicate whether a call is due now.
    boolean catchesUp =
        !active.isEmpty()
            && active.stream().map(Scheduled::skipExecutionIf).allMatch(ALWAYS_DUE::contains);
    boolean hasCron = active.stream().anyMatch(this::isCron);
    List<CronTicks.Trigger> crons =
        active.stream().filter(it -> catchesUp && isCron(it)).flatMap(this::parse).toList();
    return new LeaderOnlyMethod(
        name,
        election,
        active.isEmpty() ? Schedule.OFF : Schedule.ON,
        true,
        true,
        catchesUp && !hasCron ? CatchUp.SCHEDULED : CatchUp.NEVER,
        new Timing("", false, false, false, CronTicks.recorded(crons)),
        Optional.empty(),
        fences);
  }

  private boolean isCron(Scheduled schedule) {
    return !resolve(schedule.cron()).isEmpty();
  }

  /** Quarkus' expressions can nest, and it knows their errors best. */
  private String resolve(String text) {
    try {
      String resolved = settings.resolve(text);
      return resolved.equals(text) ? text : resolve(resolved);
    } catch (IllegalArgumentException _) {
      return text;
    }
  }

  /** Leaves an invalid expression to Quarkus, which rejects it. */
  private Stream<CronTicks.Trigger> parse(Scheduled schedule) {
    try {
      String syntax = settings.quarkus("scheduler.cron-type", String.class).orElse("quartz");
      CronType type = CronType.valueOf(syntax.toUpperCase(Locale.ROOT).replace("-", ""));
      CronParser parser = new CronParser(CronDefinitionBuilder.instanceDefinitionFor(type));
      ExecutionTime times = ExecutionTime.forCron(parser.parse(resolve(schedule.cron())));
      String id = resolve(schedule.timeZone());
      ZoneId zone = id.equals(Scheduled.DEFAULT_TIMEZONE) ? ZoneId.systemDefault() : ZoneId.of(id);
      return Stream.of(
          after -> times.nextExecution(after.atZone(zone)).map(ZonedDateTime::toInstant));
    } catch (IllegalArgumentException | DateTimeException _) {
      return Stream.empty();
    }
  }

  /** A method that is told its trigger can do different work for each of its schedules. */
  static String trigger(Object[] arguments) {
    return arguments.length == 1 && arguments[0] instanceof ScheduledExecution execution
        ? Optional.ofNullable(execution.getTrigger()).map(it -> it.getId()).orElse("")
        : "";
  }

  /** Whether the application has paused the scheduler, or one of this method's triggers. */
  static boolean isPaused(Method method) {
    Scheduler scheduler = Arc.container().instance(Scheduler.class).get();
    String description = method.getDeclaringClass().getName() + "#" + method.getName();
    return !scheduler.isRunning()
        || scheduler.getScheduledJobs().stream()
            .filter(it -> description.equals(it.getMethodDescription()))
            .anyMatch(it -> scheduler.isPaused(it.getId()));
  }
}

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
import io.quarkus.scheduler.Scheduled;
import io.quarkus.scheduler.ScheduledExecution;
import java.lang.reflect.Method;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads a method's {@code @Scheduled} annotations as Quarkus does. Only this class names the
 * scheduler, which an application may lack.
 */
record QuarkusSchedules(Method method, QuarkusSettings settings) {
  private static final String OFF = "(?i)off|disabled";

  LeaderOnlyMethod describe(String name, String election, List<String> fences) {
    boolean isEnabled = settings.quarkus("scheduler.enabled", Boolean.class).orElse(true);
    List<Scheduled> active =
        Stream.of(method.getAnnotationsByType(Scheduled.class))
            .filter(it -> isEnabled && !resolve(isCron(it) ? it.cron() : it.every()).matches(OFF))
            .toList();
    // A halted scheduler may never be resumed. If it is, its first call campaigns.
    boolean isHalted =
        settings.quarkus("scheduler.start-mode", String.class).orElse("").matches("(?i)halted");
    boolean hasCron = active.stream().anyMatch(this::isCron);
    List<CronTicks.Trigger> crons =
        active.stream().filter(this::isCron).flatMap(this::parse).toList();
    return new LeaderOnlyMethod(
        name,
        election,
        active.isEmpty() || isHalted ? Schedule.OFF : Schedule.ON,
        true,
        true,
        active.isEmpty() || hasCron ? CatchUp.NEVER : CatchUp.SCHEDULED,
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
    } catch (IllegalArgumentException e) {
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
    } catch (IllegalArgumentException | DateTimeException e) {
      return Stream.empty();
    }
  }

  /** A method that is told its trigger can do different work for each of its schedules. */
  static String trigger(Object[] arguments) {
    return arguments.length == 1 && arguments[0] instanceof ScheduledExecution execution
        ? Optional.ofNullable(execution.getTrigger()).map(it -> it.getId()).orElse("")
        : "";
  }

  /** Whether the scheduler makes this call. One from a test or a request must not be dropped. */
  static boolean isTick() {
    String scheduler = Scheduled.class.getPackageName();
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(it -> it.getClassName().startsWith(scheduler)));
  }
}

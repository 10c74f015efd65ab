package dev.incumbent.spring.internal.leader;

import dev.incumbent.internal.leader.CronTicks;
import dev.incumbent.internal.leader.LeaderOnlyMethod;
import dev.incumbent.internal.leader.LeaderOnlyMethod.CatchUp;
import dev.incumbent.internal.leader.LeaderOnlyMethod.Schedule;
import dev.incumbent.internal.leader.LeaderOnlyMethod.Timing;
import dev.incumbent.spring.LeaderLifecycle;
import dev.incumbent.spring.LeaderOnly;
import dev.incumbent.spring.PerShard;
import dev.incumbent.spring.internal.BeanMethods;
import dev.incumbent.spring.internal.FenceBeans;
import java.lang.reflect.Method;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.Lifecycle;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;
import org.springframework.util.StringValueResolver;

/** Translates Spring's annotations into a {@link LeaderOnlyMethod}, or rejects them. */
public final class LeaderOnlyDeclarations {
  private static final String DROPS_MESSAGES =
      "%s has @%s and @LeaderOnly: a standby receives its share of the messages and drops them. Remove @LeaderOnly, and bind the container to the election with a LeaderLifecycle bean. If every replica receives every message, set broadcast = true on @LeaderOnly instead.";
  private static final String NEVER_STARTS =
      "@LeaderOnly on %s does not follow the leader: Spring calls it once, so a standby never starts, and a former leader never stops. Remove the annotation, and bind the bean to the election with a LeaderLifecycle bean.";

  /** By simple name: none of these libraries has to be present, and some have moved packages. */
  private static final Set<String> LISTENERS =
      Set.of(
          "JmsListener",
          "JmsListeners",
          "KafkaHandler",
          "KafkaListener",
          "KafkaListeners",
          "MessageMapping",
          "PulsarListener",
          "PulsarListeners",
          "RabbitHandler",
          "RabbitListener",
          "RabbitListeners",
          "ServiceActivator",
          "SqsHandler",
          "SqsListener");

  /** What Spring passes to the listeners and runners that it calls at startup. */
  private static final Set<Class<?>> STARTUP_TYPES =
      Set.of(
          ApplicationArguments.class,
          ApplicationReadyEvent.class,
          ApplicationStartedEvent.class,
          ContextRefreshedEvent.class);

  private record CronTrigger(CronExpression cron, ZoneId zone) implements CronTicks.Trigger {
    @Override
    public Optional<Instant> next(Instant after) {
      return Optional.ofNullable(cron.next(after.atZone(zone))).map(ZonedDateTime::toInstant);
    }
  }

  private LeaderOnlyDeclarations() {}

  /**
   * Rejects a method whose skipped call loses work, because the leader gets no call of its own.
   *
   * @param type the class of the bean, which may have inherited {@code method}
   */
  public static void requireNoLossIfSkipped(
      LeaderOnlyMethod declared, Class<?> type, Method method) {
    if (declared.schedule() != Schedule.NONE || declared.catchUp() != CatchUp.NEVER) {
      return;
    }
    if (Lifecycle.class.isAssignableFrom(type)
        && method.getName().equals("start")
        && method.getParameterCount() == 0) {
      throw new IllegalStateException(NEVER_STARTS.formatted(declared.name()));
    }
    if (declared.listener().isPresent() && !isBroadcast(method)) {
      throw new IllegalStateException(
          DROPS_MESSAGES.formatted(declared.name(), declared.listener().get()));
    }
  }

  public static boolean isEventListener(Method method) {
    return AnnotatedElementUtils.hasAnnotation(method, EventListener.class)
        || (ApplicationListener.class.isAssignableFrom(method.getDeclaringClass())
            && method.getName().equals("onApplicationEvent"));
  }

  private static String election(
      String declared, String user, ConfigurableListableBeanFactory beans) {
    String election = Objects.requireNonNullElse(beans.resolveEmbeddedValue(declared), declared);
    return LeaderOnlyMethod.requireEvaluated(election, user);
  }

  public static boolean isBroadcast(Method method) {
    LeaderOnly annotation = AnnotatedElementUtils.findMergedAnnotation(method, LeaderOnly.class);
    return annotation != null && annotation.broadcast();
  }

  /**
   * Empty if the method is not annotated.
   *
   * @throws IllegalStateException if it cannot be guarded
   */
  public static Optional<LeaderOnlyMethod> of(
      Method method, ConfigurableListableBeanFactory beans) {
    LeaderOnly annotation = AnnotatedElementUtils.findMergedAnnotation(method, LeaderOnly.class);
    if (annotation == null) {
      return Optional.empty();
    }
    BeanMethods.requireNotSuspending(method, "@LeaderOnly");
    BeanMethods.requireEffective(method, LeaderOnly.class);
    BeanMethods.requireDoneOnReturn(method, "@LeaderOnly", beans);
    String election = election(annotation.value(), BeanMethods.name(method), beans);
    List<String> fences = FenceBeans.names(annotation.fences(), beans);
    return Optional.of(of(method, election, fences, beans));
  }

  /** Also describes a {@link PerShard} method, with its group as the election. */
  public static LeaderOnlyMethod of(
      Method method, String election, ConfigurableListableBeanFactory beans) {
    return of(method, election, List.of(), beans);
  }

  private static LeaderOnlyMethod of(
      Method method, String election, List<String> fences, ConfigurableListableBeanFactory beans) {
    Set<Scheduled> declared =
        AnnotatedElementUtils.findMergedRepeatableAnnotations(
            method, Scheduled.class, Schedules.class);
    List<Scheduled> active = active(declared, beans);
    Schedule schedule =
        declared.isEmpty() ? Schedule.NONE : active.isEmpty() ? Schedule.OFF : Schedule.ON;
    return new LeaderOnlyMethod(
        BeanMethods.name(method),
        election,
        schedule,
        method.getReturnType() == void.class || schedule != Schedule.NONE,
        method.getParameterCount() == 0,
        catchUp(method, active, beans),
        timing(method, active, beans),
        listener(method),
        fences);
  }

  /** Describes a {@link LeaderLifecycle} bean, which takes part in its election like a method. */
  public static LeaderOnlyMethod of(
      String bean, String election, List<String> fences, ConfigurableListableBeanFactory beans) {
    String name = "LeaderLifecycle '" + bean + "'";
    return new LeaderOnlyMethod(
        name,
        election(election, name, beans),
        Schedule.NONE,
        true,
        false,
        CatchUp.NEVER,
        Timing.NONE,
        Optional.empty(),
        FenceBeans.names(fences.toArray(String[]::new), beans));
  }

  private static Timing timing(
      Method method, List<Scheduled> active, ConfigurableListableBeanFactory beans) {
    return active.isEmpty()
        ? Timing.NONE
        : new Timing(
            active.getFirst().scheduler(),
            active.stream().anyMatch(LeaderOnlyDeclarations::hasFixedDelay),
            active.stream().noneMatch(LeaderOnlyDeclarations::repeats),
            BeanMethods.isAsync(method),
            triggers(active, new EmbeddedValueResolver(beans)));
  }

  private static boolean hasFixedDelay(Scheduled it) {
    return it.fixedDelay() >= 0 || !it.fixedDelayString().isEmpty();
  }

  private static boolean repeats(Scheduled it) {
    return hasFixedDelay(it)
        || it.fixedRate() >= 0
        || !(it.fixedRateString() + it.cron()).isEmpty();
  }

  /** Leaves an invalid expression to Spring, which rejects it. */
  private static List<CronTicks.Trigger> triggers(
      List<Scheduled> schedules, StringValueResolver values) {
    List<CronTrigger> all = new ArrayList<>();
    for (Scheduled schedule : schedules) {
      String cron = values.resolveStringValue(schedule.cron());
      String zone = values.resolveStringValue(schedule.zone());
      if (cron != null && CronExpression.isValidExpression(cron)) {
        all.add(
            new CronTrigger(
                CronExpression.parse(cron),
                zone == null || zone.isBlank()
                    ? ZoneId.systemDefault()
                    : StringUtils.parseTimeZoneString(zone).toZoneId()));
      }
    }
    return CronTicks.recorded(all);
  }

  /** The schedules that Spring follows in this replica. */
  private static List<Scheduled> active(
      Set<Scheduled> declared, ConfigurableListableBeanFactory beans) {
    return declared.stream()
        .filter(it ->
            BeanMethods.isSchedulingOn(beans) && !Scheduled.CRON_DISABLED.equals(cron(it, beans)))
        .toList();
  }

  private static String cron(Scheduled schedule, ConfigurableListableBeanFactory beans) {
    return Objects.requireNonNullElse(
        new EmbeddedValueResolver(beans).resolveStringValue(schedule.cron()), "");
  }

  private static CatchUp catchUp(
      Method method, List<Scheduled> active, ConfigurableListableBeanFactory beans) {
    if (active.isEmpty()) {
      return isCalledAtStartup(method) ? CatchUp.STARTUP : CatchUp.NEVER;
    }
    return active.stream().allMatch(it -> cron(it, beans).isEmpty())
        ? CatchUp.SCHEDULED
        : CatchUp.NEVER;
  }

  private static boolean isCalledAtStartup(Method method) {
    EventListener listener =
        AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
    Class<?>[] types =
        listener != null && listener.classes().length > 0
            ? listener.classes()
            : method.getParameterTypes();
    return Stream.of(types).anyMatch(STARTUP_TYPES::contains)
        || (CommandLineRunner.class.isAssignableFrom(method.getDeclaringClass())
            && method.getName().equals("run"));
  }

  private static Optional<String> listener(Method method) {
    return MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY).stream()
        .filter(it -> LISTENERS.contains(it.getType().getSimpleName()))
        .map(it -> it.getRoot().getType().getSimpleName())
        .findFirst();
  }
}

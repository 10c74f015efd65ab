package dev.incumbent.spring.internal.jobs;

import static org.springframework.context.event.GenericApplicationListener.forEventType;

import dev.incumbent.election.Observation;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.internal.JobHold;
import dev.incumbent.jobs.internal.JobLifecycle;
import dev.incumbent.jobs.internal.LocalRequests;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ApplicationEventMulticaster;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.PriorityOrdered;

/** Holds jobs back while their context starts or closes (J-8). Thread-safe. */
final class ClusterJobLifecycle
    implements JobLifecycle, ApplicationListener<ContextClosedEvent>, PriorityOrdered {
  private static final String LISTENER = "incumbentJobsRefreshListener";

  /** A caller from just before the shutdown may still be waiting for its run. */
  private static final Duration REQUEST_AWAITED = Duration.ofMinutes(1);

  private final ConfigurableApplicationContext context;
  private final Jobs jobs;
  private final List<String> annotated;

  /** False if the jobs of other contexts, and those scheduled in code, belong to a parent. */
  private final boolean ownsAll;

  private volatile Controls controls = new Controls(() -> {}, _ -> {}, () -> {}, _ -> {});
  private volatile @Nullable Observation observation;
  private volatile @Nullable Instant closingSince;
  private volatile boolean isRefreshed;

  ClusterJobLifecycle(
      ConfigurableApplicationContext context, Jobs jobs, List<String> annotated, boolean ownsAll) {
    this.context = context;
    this.jobs = jobs;
    this.annotated = annotated;
    this.ownsAll = ownsAll;
    context.addApplicationListener(this);
    // By name, so that it follows every other unordered listener, even a lazy bean.
    var listener = forEventType(ContextRefreshedEvent.class, it -> refreshed(it.getSource()));
    context.getBeanFactory().registerSingleton(LISTENER, listener);
    String multicaster = AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME;
    context
        .getBean(multicaster, ApplicationEventMulticaster.class)
        .addApplicationListenerBean(LISTENER);
    // For an application's own multicaster, which may ignore names.
    context.addApplicationListener(
        forEventType(ApplicationStartedEvent.class, it -> refreshed(it.getApplicationContext())));
  }

  private void refreshed(Object source) {
    if (context.equals(source)) {
      isRefreshed = true;
      controls.wake().run();
    }
  }

  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    if (context.equals(event.getSource())) {
      closingSince = Instant.now();
      controls.wake().run();
    }
  }

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public void attach(Controls value) {
    controls = value;
  }

  @Override
  public JobHold hold(String job) {
    Instant closing = closingSince;
    if (closing != null && (ownsAll || annotated.contains(job))) {
      return LocalRequests.hasSince(job, closing.minus(REQUEST_AWAITED))
          ? JobHold.EXCEPT_REQUEST
          : JobHold.CLOSING;
    }
    Instant startup = Instant.ofEpochMilli(context.getStartupDate());
    return isRefreshed || !annotated.contains(job) || LocalRequests.hasSince(job, startup)
        ? JobHold.NONE
        : JobHold.STARTING;
  }

  void start() {
    observation = jobs.observe(this);
  }

  /** Schedules the jobs again that were scheduled in code when the context stopped. */
  void resume() {
    if (ownsAll) {
      controls.resumeExcept().accept(annotated);
    }
  }

  /** In a child context, removes only the jobs that it has {@code scheduled}. */
  void stop(Set<String> scheduled) {
    if (ownsAll) {
      controls.suspend().run();
    } else {
      controls.finish().accept(scheduled);
    }
    Optional.ofNullable(observation).ifPresent(Observation::close);
  }
}

package dev.incumbent.spring.internal.jobs;

import dev.incumbent.internal.Misuses;
import dev.incumbent.jobs.JobQueue;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.internal.queue.QueueDatabase;
import dev.incumbent.spring.CampaignSwitch;
import dev.incumbent.spring.ClusterJob;
import dev.incumbent.spring.LeaderElections;
import dev.incumbent.spring.internal.BeanMethods;
import dev.incumbent.spring.internal.CampaignParticipant;
import dev.incumbent.spring.internal.datasource.ApplicationDatabase;
import dev.incumbent.spring.internal.datasource.DatabaseSetup;
import dev.incumbent.spring.internal.leader.CandidateProperties;
import dev.incumbent.threads.internal.Daemon;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/** Schedules the job methods of all beans, lazy ones too, while the context runs. */
public final class ClusterJobRegistrar implements SmartLifecycle, CampaignParticipant {
  private final ConfigurableApplicationContext context;
  private final ConfigurableListableBeanFactory beans;
  private final ApplicationDatabase database;
  private final CampaignSwitch campaign;
  private final BooleanSupplier wasSwitchedOff;
  private @Nullable List<ClusterJobMethod> methods;
  private final Deque<ClusterJobMethod> unscheduled = new ArrayDeque<>();
  private final Set<String> scheduled = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Jobs jobs;
  private volatile Optional<ClusterJobLifecycle> lifecycle = Optional.empty();
  private volatile Optional<QueueDatabase> queue = Optional.empty();
  private volatile boolean running;

  public ClusterJobRegistrar(
      ConfigurableApplicationContext context,
      ApplicationDatabase database,
      CampaignSwitch campaign,
      BooleanSupplier wasSwitchedOff) {
    this.context = context;
    this.beans = context.getBeanFactory();
    this.database = database;
    this.campaign = campaign;
    this.wasSwitchedOff = wasSwitchedOff;
  }

  /** Lets the switch stop the jobs that beans schedule before {@link #start}. */
  public Jobs adopt(Jobs created) {
    jobs = created;
    if (!campaign.isOn()) {
      var _ = created.drain();
    }
    return created;
  }

  /** Prepares the table at startup. A first call would need a second connection for that. */
  public JobQueue adopt(QueueDatabase injected) {
    queue = Optional.of(injected);
    return JobQueue.of(injected);
  }

  @Override
  public synchronized void start() {
    queue.ifPresent(QueueDatabase::requireUsable);
    if (methods == null) {
      methods = findMethods();
    }
    unscheduled.clear();
    unscheduled.addAll(methods);
    Jobs target = beans.getBeanProvider(Jobs.class).getIfUnique();
    if (target != null && target != jobs && !isParents(target)) {
      var _ = adopt(target); // The application's own bean.
    }
    jobs = target;
    if (target != null && lifecycle.isEmpty()) {
      List<String> names = methods.stream().map(ClusterJobMethod::name).toList();
      lifecycle = Optional.of(new ClusterJobLifecycle(context, target, names, !isParents(target)));
    }
    lifecycle.ifPresent(ClusterJobLifecycle::start);
    try {
      if (campaign.isOn()) {
        schedule();
      } else if (wasSwitchedOff.getAsBoolean()) {
        var _ = switchOff();
      }
      lifecycle.ifPresent(ClusterJobLifecycle::resume);
    } catch (RuntimeException e) {
      stop();
      throw e;
    }
    running = true;
  }

  private boolean isParents(Jobs target) {
    var parent = context.getParent();
    return parent != null
        && parent.getBeanProvider(ClusterJobRegistrar.class).stream()
            .anyMatch(it -> it.jobs == target);
  }

  @Override
  public synchronized void switchOn() {
    if (running) {
      schedule();
    }
    Optional.ofNullable(jobs).ifPresent(Jobs::join);
  }

  @Override
  public synchronized CompletableFuture<Void> switchOff() {
    Jobs target = jobs;
    if (target != null && wasSwitchedOff.getAsBoolean()) {
      return target.drain().toCompletableFuture();
    }
    // Switching on has failed, so the replica returns to how it started.
    if (target != null && methods != null) {
      for (ClusterJobMethod method : methods) {
        if (!unscheduled.contains(method)) {
          method.unschedule(target);
          unscheduled.add(method);
        }
      }
    }
    return target == null || isParents(target)
        ? CompletableFuture.completedFuture(null)
        : target.drain().toCompletableFuture();
  }

  /** After a failure, the next call continues with the method that failed. */
  private void schedule() {
    Jobs target = jobs;
    if (!unscheduled.isEmpty()) {
      if (target == null) {
        throw new IllegalStateException(
            unscheduled.peek()
                + " needs a coordinator and a fenced DataSource. Set incumbent.coordinator (for"
                + " example to datasource), and leave incumbent.fenced on.");
      }
      warnIfSchedulingIsOff(unscheduled.element().kind());
      boolean awaitsLease =
          beans.getBean(LeaderElections.class).hasUnfenced()
              || beans.getBean(CandidateProperties.class).settings().isAfterLease();
      DataSource source =
          database.properties().isUnfencedTest() && database.findFence().isEmpty()
              ? target.dataSource().unfenced()
              : target.dataSource();
      unscheduled.forEach(it -> it.requireTransactionOn(source));
      for (; !unscheduled.isEmpty(); unscheduled.remove()) {
        unscheduled.element().schedule(target, source, awaitsLease);
        scheduled.add(unscheduled.element().name());
      }
      beans.getBeanProvider(DatabaseSetup.class).ifAvailable(DatabaseSetup::prepareOnce);
    }
  }

  /** An application that has turned its scheduling off probably expects no job to run either. */
  private void warnIfSchedulingIsOff(String kind) {
    if (!BeanMethods.isSchedulingOn(beans)
        && beans.getBean(ClusterJobProperties.class).cronEnabled()
        && !(find(beans, Scheduled.class).isEmpty() && find(beans, Schedules.class).isEmpty())) {
      String cause =
          "@EnableScheduling is off, so @Scheduled methods do not run here, but %s methods do. To keep this replica from running jobs, set incumbent.campaign=false.";
      beans.getBean(Misuses.class).warnOnce(ClusterJob.class, cause.formatted(kind));
    }
  }

  public boolean has(Class<? extends Annotation> annotation) {
    return !find(beans, annotation).isEmpty();
  }

  private record Declaration(String bean, Class<?> type, Method method, Annotation annotation) {}

  private List<ClusterJobMethod> findMethods() {
    List<Declaration> found =
        ClusterJobMethod.ANNOTATIONS.stream().flatMap(it -> find(beans, it).stream()).toList();
    List<String> names =
        found.stream().map(it -> ClusterJobMethod.options(it.annotation()).name()).toList();
    beans.getBean(HiddenJobs.class).rejectAllExcept(names);
    return found.stream()
        .map(it -> new ClusterJobMethod(beans, it.bean(), it.type(), it.method(), it.annotation()))
        .toList();
  }

  private static List<Declaration> find(
      ConfigurableListableBeanFactory beans, Class<? extends Annotation> annotation) {
    List<Declaration> found = new ArrayList<>();
    for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
      Class<?> type = ScopedProxyUtils.isScopedTarget(name) ? null : findType(beans, name);
      if (type != null) {
        BeanMethods.annotated(type, annotation)
            .forEach((method, it) -> found.add(new Declaration(name, type, method, it)));
      }
    }
    return found;
  }

  private static @Nullable Class<?> findType(ConfigurableListableBeanFactory beans, String name) {
    try {
      return AutoProxyUtils.determineTargetClass(beans, name);
    } catch (RuntimeException | LinkageError _) {
      // A lazy bean whose class cannot be loaded. Spring's own annotation processors skip it too.
      return null;
    }
  }

  @Override
  public void stop() {
    synchronized (this) {
      running = false;
    }
    lifecycle.ifPresent(it -> it.stop(scheduled));
  }

  /** Spring 7 pauses cached test contexts. Without schedules, nothing needs to stop. */
  public boolean isPauseable() {
    return !database.properties().isUnfencedTest()
        || beans.getBean(ClusterJobProperties.class).cronEnabled();
  }

  /** In the background, so that the other beans of this phase stop at the same time. */
  @Override
  public void stop(Runnable callback) {
    Runnable stopping =
        () -> {
          try {
            stop();
          } finally {
            callback.run();
          }
        };
    Daemon.startOrRun("incumbent-jobs-shutdown", stopping);
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  /** The phase in which Spring waits for its own schedulers. */
  @Override
  public int getPhase() {
    return ExecutorConfigurationSupport.DEFAULT_PHASE;
  }
}

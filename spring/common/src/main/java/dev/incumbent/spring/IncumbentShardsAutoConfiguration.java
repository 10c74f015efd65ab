package dev.incumbent.spring;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.Revocation;
import dev.incumbent.shards.ShardMetrics;
import dev.incumbent.shards.Shards;
import dev.incumbent.spring.internal.CampaignParticipant;
import dev.incumbent.spring.internal.IncumbentProperties;
import dev.incumbent.spring.internal.TestTransactions;
import dev.incumbent.spring.internal.shards.PerShardPostProcessor;
import dev.incumbent.spring.internal.shards.ShardListeners;
import dev.incumbent.threads.internal.Daemon;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Creates a {@link Shards} bean named {@code NAMEShards} for each {@code incumbent.shards.NAME},
 * and enables {@link PerShard} and {@link ShardListener}.
 */
@AutoConfiguration(after = IncumbentAutoConfiguration.class)
@ConditionalOnBean(LeaderElections.class)
@Import(IncumbentShardsAutoConfiguration.Groups.class)
public class IncumbentShardsAutoConfiguration {
  /** An application whose runner never returns is never ready, and still needs its shards. */
  private static final Duration DEFAULT_WAIT = Duration.ofMinutes(5);

  @Bean
  static PerShardPostProcessor perShardPostProcessor(ConfigurableListableBeanFactory beans) {
    return new PerShardPostProcessor(beans);
  }

  @Bean
  ShardListeners incumbentShardListeners(ConfigurableApplicationContext context) {
    return new ShardListeners(
        context, ShardGroupProperties.bind(context.getEnvironment()).keySet());
  }

  @Bean
  GroupLifecycle incumbentShardsLifecycle(
      ConfigurableApplicationContext context,
      IncumbentProperties properties,
      LeaderElections elections,
      CampaignSwitch campaign) {
    List<Shards> groups = new ArrayList<>();
    List<Shards> unready = new ArrayList<>();
    List<Shards> waitingByDefault = new ArrayList<>();
    for (var entry : ShardGroupProperties.bind(context.getEnvironment()).entrySet()) {
      Shards group = group(context, entry.getKey());
      Boolean chosen = entry.getValue().joinWhenReady();
      // A test's context may never become ready, and gets no forwarded requests.
      if (chosen == null && entry.getValue().address() != null && !properties.isUnfencedTest()) {
        waitingByDefault.add(group);
        unready.add(group);
      } else {
        (Boolean.TRUE.equals(chosen) ? unready : groups).add(group);
      }
    }
    var lifecycle = new GroupLifecycle(groups, unready, properties, elections, campaign);
    lifecycle.limitWait(waitingByDefault, DEFAULT_WAIT);
    if (!unready.isEmpty()) {
      context.addApplicationListener(new ReadinessListener(context, lifecycle));
    }
    return campaign.add(lifecycle);
  }

  /**
   * First and on the publishing thread, so that a wrong count fails the start before a probe can
   * see that the replica is ready.
   */
  @Order(Ordered.HIGHEST_PRECEDENCE)
  private record ReadinessListener(ApplicationContext context, GroupLifecycle lifecycle)
      implements ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {
    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
      // A child context, such as a message binder's, is ready before its parent.
      boolean isOfChild = event.getSource() instanceof ApplicationContext it && !it.equals(context);
      if (event.getState() == ReadinessState.ACCEPTING_TRAFFIC && !isOfChild) {
        lifecycle.ready();
      }
    }

    @Override
    public boolean supportsAsyncExecution() {
      return false;
    }
  }

  private static Shards group(BeanFactory beans, String name) {
    if (!beans.containsBean(beanName(name))) {
      throw new IllegalStateException(
          "The shard group '%s' was not configured when Spring AOT processed the application. Set incumbent.shards.%s.count in the build."
              .formatted(name, name));
    }
    return beans.getBean(beanName(name), Shards.class);
  }

  private static String beanName(String group) {
    return group + "Shards";
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class ShardMeters {
    @Bean
    MeterBinder incumbentShardMetrics(ObjectProvider<Shards> groups) {
      return registry -> groups.forEach(it -> new ShardMetrics(it).bindTo(registry));
    }
  }

  /** Defines the beans. They own nothing until the context starts. */
  static final class Groups implements ImportBeanDefinitionRegistrar {
    private final Environment environment;

    Groups(Environment environment) {
      this.environment = environment;
    }

    /** With a factory method, because Spring AOT cannot generate code for an instance supplier. */
    @Override
    public void registerBeanDefinitions(AnnotationMetadata from, BeanDefinitionRegistry registry) {
      for (String name : ShardGroupProperties.bind(environment).keySet()) {
        RootBeanDefinition bean = new RootBeanDefinition(Groups.class);
        bean.setTargetType(Shards.class);
        bean.setUniqueFactoryMethodName("create");
        bean.getConstructorArgumentValues().addIndexedArgumentValue(0, name);
        bean.setAutowireMode(RootBeanDefinition.AUTOWIRE_CONSTRUCTOR);
        registry.registerBeanDefinition(beanName(name), bean);
      }
    }

    static Shards create(
        String name, ConfigurableListableBeanFactory beans, Environment environment) {
      ShardGroupProperties group = ShardGroupProperties.bind(environment).get(name);
      if (group == null) {
        throw new IllegalStateException(
            "The application was built with the shard group '%s'. Set incumbent.shards.%s.count."
                .formatted(name, name));
      }
      String[] incumbents = beans.getBeanNamesForType(Incumbent.class);
      if (incumbents.length == 0) {
        throw new IllegalStateException(
            "incumbent.shards."
                + name
                + " needs a coordinator. Set incumbent.coordinator to datasource or to a URI.");
      }
      // So that the shards are closed first.
      List.of(incumbents).forEach(it -> beans.registerDependentBean(it, beanName(name)));
      LeaderElections elections = beans.getBean(LeaderElections.class);
      ShardListeners listeners = beans.getBean(ShardListeners.class);
      // With equal priorities, no replica is favoured, and a preference displaces none.
      LeadOptions options =
          beans
              .getBean(LeadOptions.class)
              .priority(0)
              .surviveOutages(Duration.ZERO)
              .campaign(it -> elections.hasUnfenced() ? it.revocation(Revocation.AFTER_LEASE) : it);
      try {
        IncumbentProperties properties = beans.getBean(IncumbentProperties.class);
        // The application's own bean lacks the property, as it does for @LeaderOnly.
        boolean isFast =
            properties.fastFailover() && !elections.hasUnfenced() && !options.fences().isEmpty();
        Shards.Builder builder =
            Shards.of(beans.getBean(Incumbent.class), name)
                .options(isFast ? options.fastFailover() : options);
        Optional.ofNullable(properties.candidate()).ifPresent(builder::member);
        if (ClusterLocks.HAS_TRANSACTIONS) {
          builder.transactionCheck(() ->
              TransactionSynchronizationManager.isActualTransactionActive()
                  && !(properties.isUnfencedTest() && TestTransactions.isOnlyTransaction()));
        }
        group.applyTo(builder);
        listeners.applyTo(builder, name);
        return builder.build();
      } catch (IllegalArgumentException e) {
        // Without the cause: Spring Boot shows only the innermost message.
        throw new IllegalArgumentException("incumbent.shards." + name + ": " + e.getMessage());
      }
    }
  }

  /** In the last phase: joins once the web server listens, and drains before it stops. */
  static final class GroupLifecycle implements SmartLifecycle, DisposableBean, CampaignParticipant {
    private final List<Shards> groups;

    /** Those with {@code join-when-ready}. They move to {@link #groups} once, and stay there. */
    private final List<Shards> unready;

    private final IncumbentProperties properties;
    private final LeaderElections elections;
    private final CampaignSwitch campaign;
    private final ScheduledExecutorService timer = LeaderElections.newTimer("incumbent-ready-");
    private volatile boolean running;

    GroupLifecycle(
        List<Shards> groups,
        List<Shards> unready,
        IncumbentProperties properties,
        LeaderElections elections,
        CampaignSwitch campaign) {
      this.campaign = campaign;
      this.groups = new CopyOnWriteArrayList<>(groups);
      this.unready = new CopyOnWriteArrayList<>(unready);
      this.properties = properties;
      this.elections = elections;
    }

    @Override
    public synchronized void start() {
      if (campaign.isOn()) {
        join(groups);
      }
      running = true;
    }

    /** Ends the wait of these groups after the limit, or when the application needs a shard. */
    void limitWait(List<Shards> waiting, Duration limit) {
      for (Shards group : waiting) {
        group.onDemand(() -> unready.contains(group) && endWait(group));
        var _ = timer.schedule(() -> endLongWait(group), limit.toMillis(), TimeUnit.MILLISECONDS);
      }
    }

    private void endLongWait(Shards group) {
      try {
        var _ = endWait(group);
      } catch (RuntimeException e) {
        String cause = "Cannot join shard group '%s': %s".formatted(group.name(), e.getMessage());
        System.getLogger(PerShard.class.getName()).log(Level.ERROR, cause);
      }
    }

    synchronized void ready() {
      unready.forEach(this::endWait);
      timer.shutdownNow();
    }

    /** Returns whether the group has joined now. If that fails, {@link #ready} fails again. */
    private synchronized boolean endWait(Shards group) {
      if (!unready.contains(group)) {
        return false;
      }
      boolean joins = running && campaign.isOn();
      if (joins) {
        join(List.of(group));
      }
      groups.add(group);
      unready.remove(group);
      return joins;
    }

    @Override
    public void destroy() {
      timer.shutdownNow();
    }

    @Override
    public synchronized void switchOn() {
      if (running) {
        join(groups);
      }
    }

    @Override
    public synchronized CompletableFuture<Void> switchOff() {
      return CampaignSwitch.allOf(
          Stream.concat(groups.stream(), unready.stream()).toList(),
          it -> it.drain().toCompletableFuture());
    }

    private void join(List<Shards> due) {
      if (!due.isEmpty() && properties.fastFailover() && elections.hasUnfenced()) {
        throw new IllegalStateException(
            "incumbent.fast-failover could run an @Unfenced method for one shard on two replicas."
                + " Remove the property or the annotation.");
      }
      due.forEach(Shards::join);
      if (properties.isUnfencedTest()) {
        awaitOwners(due);
      }
    }

    /** Otherwise a test's first call of a {@link PerShard} method would find no shards. */
    private void awaitOwners(List<Shards> due) {
      long endNanos = System.nanoTime() + properties.effectiveStartupWait().toNanos();
      try {
        while (!due.stream().allMatch(GroupLifecycle::hasOwners)
            && endNanos - System.nanoTime() > 0) {
          Thread.sleep(10);
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }

    private static boolean hasOwners(Shards group) {
      return IntStream.range(0, group.count()).allMatch(it -> group.ownerOf(it).isPresent());
    }

    @Override
    public void stop() {
      stop(() -> {});
    }

    @Override
    public synchronized void stop(Runnable callback) {
      running = false;
      CompletableFuture<Void> left = switchOff();
      elections.awaitAtShutdown(left);
      Daemon.start("incumbent-shards-stop", () -> awaitServed(left, callback));
    }

    /** The web server is needed while a shard is served, but not for the last shards' tasks. */
    private void awaitServed(CompletableFuture<Void> left, Runnable callback) {
      while (!left.isDone() && groups.stream().anyMatch(it -> !it.owned().isEmpty())) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
      }
      long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
      while (!left.isDone() && endNanos - System.nanoTime() > 0) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
      }
      callback.run();
    }

    @Override
    public boolean isRunning() {
      return running;
    }
  }
}

package dev.incumbent.spring;

import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobMetrics;
import dev.incumbent.jobs.JobQueue;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.internal.queue.QueueDatabase;
import dev.incumbent.jobs.internal.table.JobTableAccess;
import dev.incumbent.jobs.internal.testing.TestJobSchema;
import dev.incumbent.spring.internal.BeanMethods;
import dev.incumbent.spring.internal.IncumbentProperties;
import dev.incumbent.spring.internal.Libraries;
import dev.incumbent.spring.internal.datasource.ApplicationDatabase;
import dev.incumbent.spring.internal.datasource.DatabaseSetup;
import dev.incumbent.spring.internal.jobs.ClusterJobProperties;
import dev.incumbent.spring.internal.jobs.ClusterJobProxies;
import dev.incumbent.spring.internal.jobs.ClusterJobRegistrar;
import dev.incumbent.spring.internal.jobs.ClusterJobsEndpoint;
import dev.incumbent.spring.internal.jobs.HiddenJobs;
import dev.incumbent.spring.internal.jobs.SpringQueueTransactions;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/**
 * Runs {@link ClusterJob} and {@link QueuedJob} methods, and provides the {@link JobQueue} bean,
 * and the {@link Jobs} bean with its meters and actuator endpoint. An application without jobs gets
 * no table, thread or query from it.
 */
@AutoConfiguration(after = IncumbentAutoConfiguration.class)
@ConditionalOnBean(ApplicationDatabase.class)
@EnableConfigurationProperties(ClusterJobProperties.class)
public class ClusterJobAutoConfiguration {
  /** Three for elections, two for claims, and one for polls and inner transactions. */
  private static final int OTHER_CONNECTIONS = 6;

  private static final int MAX_DEFAULT_RUNS = 10;

  /** What a pool of the default size can spare. */
  private static final int DEFAULT_POOL_RUNS = 4;

  /** No bean without a fenced data source, which only shows once that has been created. */
  @Bean
  @ConditionalOnBean(Incumbent.class)
  @ConditionalOnMissingBean
  @Nullable Jobs incumbentJobs(
      ObjectProvider<Incumbent> incumbents,
      ApplicationDatabase database,
      ObjectProvider<DatabaseSetup.PoolSizes> sizes,
      ObjectProvider<DatabaseSetup> setup,
      Environment environment,
      ClusterJobRegistrar registrar,
      TestJobSchema testSchema,
      ClusterJobProperties properties) {
    Incumbent incumbent = incumbents.getIfUnique();
    FencedDataSource fenced = database.findFence().orElse(null);
    boolean isTest = fenced == null && database.properties().isUnfencedTest();
    if (isTest) {
      boolean createsNow = registrar.has(ClusterJob.class) && !IncumbentProperties.isTrainingRun();
      fenced = database.find().map(it -> testSchema.fence(it, createsNow)).orElse(null);
    }
    if (incumbent == null || fenced == null) {
      return null;
    }
    int poolSize =
        sizes
            .getIfAvailable(() -> _ -> OptionalInt.empty())
            .of(fenced.unfenced())
            .orElse(Integer.MAX_VALUE);
    int added = setup.stream().mapToInt(DatabaseSetup::addedConnections).sum();
    int runs = defaultRuns(poolSize - added - OTHER_CONNECTIONS, registrar.has(QueuedJob.class));
    Jobs.Builder builder = Jobs.builder(incumbent, fenced);
    Optional.ofNullable(database.properties().candidate()).ifPresent(builder::candidate);
    try {
      builder
          .application(
              Optional.ofNullable(properties.application())
                  .orElseGet(() -> environment.resolvePlaceholders("${spring.application.name:}")))
          .takesOverFrom(properties.takesOverFrom().toArray(String[]::new))
          .createTables(isTest || database.properties().createTables())
          .cronEnabled(properties.cronEnabled())
          .secondary(properties.secondary())
          .pollInterval(properties.pollInterval())
          .maxConcurrentRuns(Optional.ofNullable(properties.maxConcurrentRuns()).orElse(runs))
          .maxElectedAhead(properties.maxElectedAhead())
          .historySize(properties.historySize())
          .shutdownTimeout(properties.shutdownTimeout());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("incumbent.jobs: " + e.getMessage());
    }
    Jobs jobs = builder.build();
    testSchema.adopt(jobs);
    return registrar.adopt(jobs);
  }

  /** A backlog keeps its connections for long, so it leaves half of them to requests. */
  private static int defaultRuns(int spare, boolean hasQueue) {
    int runs = hasQueue ? Math.min(spare, Math.max(DEFAULT_POOL_RUNS, spare / 2)) : spare;
    return Math.clamp(runs, 1, MAX_DEFAULT_RUNS);
  }

  /** Lazy, so that only an application that injects it gets the table. It needs no coordinator. */
  @Bean
  @Lazy
  @DependsOnDatabaseInitialization
  @ConditionalOnBean(DataSource.class)
  @ConditionalOnMissingBean
  JobQueue incumbentJobQueue(
      ObjectProvider<Jobs> jobs, ApplicationDatabase database, ClusterJobRegistrar registrar) {
    Jobs workers = jobs.getIfUnique();
    if (workers != null && !BeanMethods.isMock(workers)) {
      return registrar.adopt(workers.queueDatabase());
    }
    DataSource source = database.findFence().map(DataSource.class::cast).orElseGet(database::get);
    Optional<String> schema =
        source instanceof FencedDataSource fenced
            ? fenced.schema()
            : Optional.ofNullable(database.properties().schema());
    QueueDatabase queue =
        new QueueDatabase(
            new JobTableAccess(source, schema, Optional.empty()),
            database.properties().createTables());
    if (Libraries.HAS_SPRING_JDBC) {
      queue.joinThrough(new SpringQueueTransactions(queue));
    }
    return registrar.adopt(queue);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.jdbc.datasource.ConnectionHolder")
  static class QueuedJobTransactions {
    @Bean
    static SpringQueueTransactions.Installer incumbentQueueTransactions() {
      return new SpringQueueTransactions.Installer();
    }
  }

  /** Takes the {@link Incumbent} so that it is destroyed before that and the data source. */
  @Bean
  @ConditionalOnBean(Incumbent.class)
  TestJobSchema incumbentTestJobSchema(List<Incumbent> incumbents) {
    return new TestJobSchema(System.getLogger(ClusterJob.class.getName()));
  }

  @Bean
  static ClusterJobProxies incumbentJobProxies() {
    return new ClusterJobProxies();
  }

  @Bean
  static HiddenJobs incumbentHiddenJobs() {
    return new HiddenJobs();
  }

  @Bean
  ClusterJobRegistrar clusterJobRegistrar(
      ConfigurableApplicationContext context,
      ApplicationDatabase database,
      CampaignSwitch campaign) {
    return campaign.add(
        new ClusterJobRegistrar(context, database, campaign, campaign::wasSwitchedOff));
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class ClusterJobMeters {
    @Bean
    MeterBinder incumbentJobMetrics(ObjectProvider<Jobs> jobs) {
      return registry -> jobs.ifUnique(it -> new JobMetrics(it).bindTo(registry));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(Endpoint.class)
  static class ClusterJobActuator {
    @Bean
    ClusterJobsEndpoint clusterJobsEndpoint(ObjectProvider<Jobs> jobs) {
      return new ClusterJobsEndpoint(jobs);
    }
  }
}

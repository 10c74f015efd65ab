package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * Row: the work shares a scheduler thread with another election's method.
 *
 * <p>Needs a new mechanism: the size of a scheduler that does not expose its pool, such as {@code
 * Executors.newSingleThreadScheduledExecutor()}. {@code scheduler-blocked} reports it later.
 */
class WorkTableSharedThreadTest extends WorkTable {
  private static final String SHARED = "The scheduled methods of 'export', 'work' share one thread";

  @ParameterizedTest
  @EnumSource(names = {"LEADER_ONLY", "PER_SHARD"})
  void l6_scheduledWorkIsWarnedOfAtStartup(WorkKind kind) {
    Replica a = start("a", kind, _ -> {}, List.of(Export.class));

    assertThat(warnings(SHARED))
        .singleElement()
        .asString()
        .contains("spring.task.scheduling.pool.size", "at least 2");
    assertThat(problems(a)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"LEAD", "COMPONENT", "CLUSTER_JOB"})
  void otherWorkHasItsOwnThread(WorkKind kind) {
    assertRunsBesideTheExport(start("a", kind, _ -> {}, List.of(Export.class)));
  }

  @Test
  void theAdvisedSizeIsEnough() {
    String size = "spring.task.scheduling.pool.size=2";
    assertRunsBesideTheExport(
        start("a", WorkKind.LEADER_ONLY, _ -> {}, List.of(Export.class), size));
  }

  @Test
  void aSchedulerOfItsOwnIsEnough() {
    List<Class<?>> beans = List.of(QualifiedExport.class, TwoSchedulers.class);
    assertRunsBesideTheExport(start("a", WorkKind.LEADER_ONLY, _ -> {}, beans));
  }

  private void assertRunsBesideTheExport(Replica replica) {
    replica.bean(Work.class).awaitHang();
    awaitCalls(replica, 1);
    assertThat(warnings("")).isEmpty();
  }

  @Test
  void theApplicationsOwnSchedulerCountsAndNotTheProperty() {
    List<Class<?>> beans = List.of(Export.class, OwnExecutor.class);
    start("a", WorkKind.LEADER_ONLY, _ -> {}, beans, "spring.task.scheduling.pool.size=4");

    assertThat(warnings(SHARED)).hasSize(1);
  }

  @Test
  void theSchedulerForVirtualThreadsSharesOneForFixedDelays() {
    start("a", WorkKind.LEADER_ONLY, _ -> {}, List.of(Export.class, ThreadPerTask.class));

    assertThat(warnings(SHARED)).singleElement().asString().contains("ThreadPoolTaskScheduler");
  }

  @EnableScheduling
  static class Export {
    @Autowired private Work work;

    @Scheduled(fixedDelay = 20)
    @LeaderOnly("export")
    public void export() {
      work.hang();
    }
  }

  static class QualifiedExport {
    @Autowired private Work work;

    @Scheduled(fixedDelay = 20, scheduler = "exports")
    @LeaderOnly("export")
    public void export() {
      work.hang();
    }
  }

  static class TwoSchedulers {
    @Bean
    ThreadPoolTaskScheduler taskScheduler() {
      return new ThreadPoolTaskScheduler();
    }

    @Bean
    ThreadPoolTaskScheduler exports() {
      return new ThreadPoolTaskScheduler();
    }
  }

  static class OwnExecutor {
    private final ScheduledExecutorService executor = Executors.newScheduledThreadPool(1);

    @Bean
    SchedulingConfigurer configurer() {
      return tasks -> tasks.setScheduler(executor);
    }

    @Bean
    AutoCloseable shutdown() {
      return executor::shutdown;
    }
  }

  static class ThreadPerTask {
    @Bean
    SimpleAsyncTaskScheduler taskScheduler() {
      return new SimpleAsyncTaskScheduler();
    }
  }
}

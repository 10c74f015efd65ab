package dev.incumbent.spring;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.spring.WorkTable.Work;
import java.time.Duration;
import java.util.List;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * The columns of {@link WorkTable}. Each calls its replica's {@link Work} repeatedly, under an
 * election, a shard group or a job named {@code work}.
 */
enum WorkKind {
  LEAD(Lead.class),
  LEADER_ONLY(Poller.class),
  COMPONENT(Component.class),
  PER_SHARD(ShardPoller.class, "incumbent.shards.work.count=4"),
  CLUSTER_JOB(Job.class);

  private static final long PERIOD_MILLIS = 20;

  private final Class<?> bean;
  private final String properties;

  WorkKind(Class<?> bean, String... properties) {
    this.bean = bean;
    this.properties = String.join("\n", properties);
  }

  Class<?> bean() {
    return bean;
  }

  List<String> properties() {
    return properties.lines().toList();
  }

  private static void repeat(Work work, Leadership leadership) throws InterruptedException {
    while (!leadership.stopSignal().await(Duration.ofMillis(PERIOD_MILLIS))) {
      work.run();
    }
  }

  static class Lead {
    @Bean
    ApplicationRunner leadWork(Incumbent incumbent, LeadOptions options, Work work) {
      return _ -> incumbent.lead("work", options, it -> repeat(work, it));
    }
  }

  @EnableScheduling
  static class Poller {
    @Autowired private Work work;

    @Scheduled(fixedDelay = PERIOD_MILLIS)
    @LeaderOnly("work")
    public void poll() {
      work.run();
    }
  }

  /** Makes its first call in {@code start()}, and the others on a daemon thread. */
  static class Component implements Lifecycle {
    @Autowired private Work work;
    private volatile Thread thread = new Thread(() -> {});

    @Bean
    static LeaderLifecycle workOnLeader(Component component) {
      return LeaderLifecycle.of("work", component);
    }

    @Override
    public void start() {
      work.run();
      thread = new Thread(CurrentLeadership.wrap((Runnable) this::consume), "component");
      thread.setDaemon(true);
      thread.start();
    }

    private void consume() {
      try {
        repeat(work, CurrentLeadership.find().orElseThrow());
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public void stop() {
      try {
        thread.join();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public boolean isRunning() {
      return thread.isAlive();
    }
  }

  @EnableScheduling
  static class ShardPoller {
    @Autowired private Work work;

    @Scheduled(fixedDelay = PERIOD_MILLIS)
    @PerShard("work")
    public void poll() {
      work.run();
    }
  }

  static class Job {
    @Autowired private Work work;

    @ClusterJob(name = "work", cron = "* * * * * *", zone = "UTC", maxAttempts = 1)
    public void run() {
      work.run();
    }
  }
}

package dev.incumbent.spring;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.shards.Shard;
import dev.incumbent.shards.Shards;
import dev.incumbent.testing.Await;
import java.time.Instant;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.annotation.Transactional;

/** The application of {@link AotTest}. It runs each kind of method once, and exits. */
@EnableAutoConfiguration
@Import({AotApplication.Work.class, AotApplication.Feed.class})
public class AotApplication {
  public static void main(String[] args) {
    SpringApplication application = new SpringApplication(AotApplication.class);
    application.setDefaultProperties(
        Map.of(
            "incumbent.coordinator", "datasource",
            "incumbent.ttl", "30s",
            "incumbent.shards.tenants.join-when-ready", "true",
            "spring.datasource.url", "jdbc:h2:mem:aot",
            "spring.autoconfigure.exclude",
                "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration"));
    try (ConfigurableApplicationContext context = application.run(args)) {
      Shards shards = context.getBean("tenantsShards", Shards.class);
      Await.until(() -> shards.owned().size() == shards.count());
      context.getBean(Work.class).perShard();
      context.getBean(Work.class).leaderOnly();
      context.getBean(Work.class).locked(new Order(7));
      Await.until(context.getBean(Feed.class)::isRunning);
      JobTester.run(context.getBean(Jobs.class), "job", Instant.EPOCH);
    }
  }

  @Bean
  LeaderLifecycle feedOnLeader(Feed feed) {
    return LeaderLifecycle.of("feed", feed);
  }

  static class Feed implements Lifecycle {
    private volatile boolean running;

    @Override
    public void start() {
      running = true;
    }

    @Override
    public void stop() {
      System.out.println("stopped feed");
      running = false;
    }

    @Override
    public boolean isRunning() {
      return running;
    }
  }

  record Order(long id) {}

  static class Work implements ShardListener {
    @Override
    public String group() {
      return "tenants";
    }

    @Override
    @Transactional
    public void onOpen(Shard shard) {
      System.out.println("opened shard " + shard.number());
    }

    @Override
    @Transactional
    public void onClose(Shard shard) {
      System.out.println("closed shard " + shard.number());
    }

    @PerShard("tenants")
    @Transactional
    public void perShard() {
      System.out.println("ran shard " + Shard.current().number());
    }

    @LeaderOnly("leader")
    public void leaderOnly() {
      System.out.println("ran leader");
    }

    @ClusterLock(name = "orders", key = "#order.id", waitFor = "1m")
    @Transactional
    public void locked(Order order) {
      System.out.println("ran " + CurrentLeadership.find().orElseThrow().election().value());
    }

    @ClusterJob(name = "job", cron = "-")
    @Transactional
    public void job() {
      System.out.println("ran job");
    }
  }
}

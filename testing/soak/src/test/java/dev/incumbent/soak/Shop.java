package dev.incumbent.soak;

import dev.incumbent.jobs.Jobs;
import dev.incumbent.shards.Shards;
import dev.incumbent.spring.ClusterJob;
import dev.incumbent.spring.ClusterLock;
import dev.incumbent.spring.LeaderOnly;
import dev.incumbent.spring.PerShard;
import dev.incumbent.testing.Await;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.actuate.health.HealthEndpoint;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/** The application of {@link SpringSoakTest}. It performs the requests on its standard input. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableScheduling
public class Shop {
  static final int SHARDS = 4;

  /** Per request. Enough to overflow the client's cache of 400 wide keys within a phase. */
  static final int ORDERS = 15;

  private static final AtomicLong RELAYS = new AtomicLong();
  private static final AtomicLong INVOICES = new AtomicLong();
  private static long orders;

  @Autowired private JdbcTemplate jdbc;

  public static void main(String[] arguments) throws Exception {
    PrintStream replies = System.out;
    System.setOut(System.err);
    var requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    ConfigurableApplicationContext context = SpringApplication.run(Shop.class, arguments);
    for (String request; (request = requests.readLine()) != null; ) {
      try {
        switch (request) {
          case "work" -> work(context);
          case "move shards" -> moveShards(context.getBean(Shards.class));
          case "stop and start" -> {
            context.stop();
            context.start();
          }
          case "new context" -> {
            context.close();
            context = SpringApplication.run(Shop.class, arguments);
          }
          default -> throw new IllegalArgumentException("unknown request " + request);
        }
        replies.println("done");
      } catch (RuntimeException | AssertionError e) {
        e.printStackTrace();
        replies.println(e);
      }
    }
    context.close();
  }

  /** Returns once each kind of work has run. Every wide lock has a new key. */
  private static void work(ConfigurableApplicationContext context) {
    long relays = RELAYS.get();
    long invoices = INVOICES.get();
    Await.until("the job accepts a request", () -> context.getBean(Jobs.class).runNow("invoice"));
    for (int order = 0; order < ORDERS; order++) {
      context.getBean(Shop.class).pay(orders++);
      context.getBean(Shop.class).ship(order % 3);
    }
    Await.until("the job runs", () -> INVOICES.get() > invoices);
    Await.until("the leader runs", () -> RELAYS.get() > relays);
    awaitShards(context.getBean(Shards.class));
    context.getBean(HealthEndpoint.class).health();
  }

  private static void moveShards(Shards shards) {
    shards.drain().toCompletableFuture().join();
    shards.join();
    awaitShards(shards);
  }

  private static void awaitShards(Shards shards) {
    Await.until("all shards are owned", () -> shards.owned().size() == SHARDS);
  }

  @Scheduled(fixedDelay = 500)
  @LeaderOnly("relay")
  @Transactional
  public void relay() {
    query();
    RELAYS.incrementAndGet();
  }

  @Scheduled(fixedDelay = 1_000)
  @PerShard("tenants")
  @Transactional
  public void serveTenants() {
    query();
  }

  @ClusterJob(name = "invoice", cron = "0 0 0 29 2 *")
  @Transactional
  public void invoice() {
    query();
    INVOICES.incrementAndGet();
  }

  @ClusterLock(name = "payments", key = "#p0", wide = true)
  @Transactional
  public void pay(long order) {
    query();
  }

  @ClusterLock(name = "shipments", key = "#p0")
  public void ship(long order) {
    query();
  }

  private void query() {
    jdbc.execute("SELECT 1");
  }
}

package dev.incumbent.spring;

import dev.incumbent.Incumbent;
import dev.incumbent.election.Leadership;
import dev.incumbent.spring.internal.IncumbentProperties;
import dev.incumbent.test.TestCoordinator;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/** One replica of an application whose scheduled job writes who ran it. */
final class Replica implements AutoCloseable {
  /** Instead of a property: leaves {@code incumbent.ttl} unset. */
  static final String DEFAULT_TTL = "default TTL";

  /** Instead of a property: leaves {@code incumbent.coordinator} unset. */
  static final String NO_COORDINATOR = "no coordinator";

  private static final long PATIENCE_NANOS = 60_000_000_000L;

  private final String name;
  private final ConfigurableApplicationContext application;
  private volatile Runnable wake = () -> {};

  private Replica(String name, ConfigurableApplicationContext application) {
    this.name = name;
    this.application = application;
  }

  /** Starts one; all on a URL share the database. */
  static Replica start(String name, String url, String... properties) {
    return start(List.of(Application.class), name, url, properties);
  }

  /** Starts one that consists of the given beans and configurations. */
  static Replica start(List<Class<?>> beans, String name, String url, String... properties) {
    return start(_ -> {}, beans, name, url, properties);
  }

  /** The same, with an initializer that can add objects of the test as beans. */
  static Replica start(
      ApplicationContextInitializer<ConfigurableApplicationContext> initializer,
      List<Class<?>> beans,
      String name,
      String url,
      String... properties) {
    List<String> settings = new ArrayList<>(List.of(properties));
    if (!settings.remove(NO_COORDINATOR)) {
      addUnlessSet(settings, "incumbent.coordinator", "datasource");
    }
    if (!settings.remove(DEFAULT_TTL)) {
      addUnlessSet(settings, "incumbent.ttl", "20s");
    }
    settings.add("incumbent.candidate=" + name);
    settings.add("spring.datasource.url=" + url);
    addUnlessSet(settings, "spring.datasource.username", "sa");
    settings.add("spring.main.banner-mode=off");
    // Hibernate is there for one test, which starts it itself.
    addUnlessSet(
        settings,
        "spring.autoconfigure.exclude",
        "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration");
    settings.add("spring.main.register-shutdown-hook=false");
    settings.add("logging.level.root=warn");
    settings.add("logging.level.dev.incumbent.spring=info");
    // Two that start at once would set up the process's one logging system together.
    synchronized (Replica.class) {
      return new Replica(
          name,
          new SpringApplicationBuilder(Boot.class)
              .sources(beans.toArray(Class<?>[]::new))
              .initializers(initializer)
              .web(WebApplicationType.NONE)
              .run(settings.stream().map(it -> "--" + it).toArray(String[]::new)));
    }
  }

  private static void addUnlessSet(List<String> settings, String name, String value) {
    if (settings.stream().noneMatch(it -> it.startsWith(name + "="))) {
      settings.add(name + "=" + value);
    }
  }

  /** A database in memory that lasts as long as the process. */
  static String memory(String database) {
    return "jdbc:h2:mem:" + database + ";DB_CLOSE_DELAY=-1";
  }

  /** A bean of this replica's. */
  <T> T bean(Class<T> type) {
    return application.getBean(type);
  }

  /** One of several beans of a type. */
  <T> T bean(String bean, Class<T> type) {
    return application.getBean(bean, type);
  }

  ConfigurableApplicationContext context() {
    return application;
  }

  /** The scheduled job. */
  Job job() {
    return bean(Job.class);
  }

  /** Who has written, in order. */
  List<String> writers() {
    return bean(JdbcTemplate.class)
        .queryForList("SELECT replica FROM run ORDER BY id", String.class);
  }

  /** Waits until this replica leads. */
  void awaitLeading() {
    await(() -> bean(LeaderElections.class).findLeadership("job").isPresent(), name + " leads");
  }

  boolean leads(String election) {
    return bean(LeaderElections.class).findLeadership(election).isPresent();
  }

  /** The leadership under which its job runs. */
  Leadership leadership() {
    return bean(LeaderElections.class).findLeadership("job").orElseThrow();
  }

  /** Pauses it until it is stopped, which would otherwise wait for its lease. */
  void pause(TestCoordinator coordinator) {
    wake = coordinator.pause("job");
  }

  /** Tells this replica to stop leading, as an operator would. */
  void revoke() {
    Leadership leadership = leadership();
    bean(Incumbent.class)
        .coordinator()
        .elections()
        .revoke(leadership.election(), leadership.token())
        .join();
  }

  /** Waits for a condition, up to a minute. */
  static void await(BooleanSupplier condition, String what) {
    long end = System.nanoTime() + PATIENCE_NANOS;
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new AssertionError("not within a minute: " + what);
      }
      try {
        Thread.sleep(10);
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  /** Ends it in good order, as SIGTERM does. */
  void stop() {
    wake.run();
    application.close();
  }

  @Override
  public void close() {
    stop();
  }

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Boot {}

  @Configuration(proxyBeanMethods = false)
  @EnableScheduling
  static class Scheduling {}

  /** What a user writes. */
  @Configuration(proxyBeanMethods = false)
  @EnableScheduling
  static class Application {
    @Bean
    Job job(JdbcTemplate jdbc, IncumbentProperties properties) {
      return new Job(jdbc, String.valueOf(properties.candidate()));
    }
  }

  /** Its job and, for tests, ways to hold it. */
  static class Job {
    private final Queue<Object> events = new ConcurrentLinkedQueue<>();
    private final CountDownLatch held = new CountDownLatch(1);
    private final CountDownLatch goesOn = new CountDownLatch(1);
    private final JdbcTemplate jdbc;
    private final String replica;

    Job(JdbcTemplate jdbc, String replica) {
      this.jdbc = jdbc;
      this.replica = replica;
      jdbc.execute(
          "CREATE TABLE IF NOT EXISTS run (id BIGINT GENERATED ALWAYS AS IDENTITY, replica"
              + " VARCHAR(20))");
    }

    @Scheduled(fixedDelay = 20)
    @LeaderOnly("job")
    @Transactional
    public void run() {
      jdbc.update("INSERT INTO run (replica) VALUES (?)", replica);
    }

    /** Stands still until it is let go, and writes then. */
    @LeaderOnly("job")
    public int runSlowly() throws InterruptedException {
      held.countDown();
      goesOn.await();
      return jdbc.update("INSERT INTO run (replica) VALUES (?)", replica + " late");
    }

    @LeaderOnly("job")
    public String leader() {
      return replica;
    }

    /** Once only: others call it. */
    @Scheduled(fixedDelay = Long.MAX_VALUE, initialDelay = Long.MAX_VALUE)
    @LeaderOnly("job")
    public int count() {
      return 1;
    }

    @LeaderOnly("job")
    public String ask(Supplier<String> work) {
      return work.get();
    }

    /** Waits until {@link #runSlowly} stands still. */
    void awaitHeld() throws InterruptedException {
      held.await();
    }

    void goOn() {
      goesOn.countDown();
    }

    /** What it heard, in order. */
    Queue<Object> events() {
      return events;
    }

    @EventListener
    void on(LeadershipStarted event) {
      events.add(event);
    }

    @EventListener
    void on(LeadershipEnded event) {
      events.add(event);
    }
  }
}

package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.RejectedException;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.testing.Await;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.AliasFor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/** The migration guide's Spring recipes. The guide shows the marked parts. */
@Tag("spring")
class MigrationRecipesTest {
  private static final String[] TEST_PROPERTIES = {
    "incumbent.coordinator=mem:${random.uuid}",
    "incumbent.fenced=false",
    "incumbent.jobs.cron-enabled=false"
  };

  private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
  private final JdbcTemplate database =
      new JdbcTemplate(new DriverManagerDataSource(url, "sa", ""));

  @BeforeEach
  void createTables() {
    database.execute("CREATE TABLE page_view (page VARCHAR); CREATE TABLE sale (item BIGINT)");
    database.execute("CREATE TABLE stock (units INT) AS SELECT 10");
  }

  @Test
  void runsSchedulesFromCodeAndAComposedJobWithTheTestProperties() {
    List<Class<?>> beans = List.of(Schedules.class, Reports.class);
    try (Replica replica = Replica.start(beans, "a", url, TEST_PROPERTIES)) {
      Jobs jobs = replica.bean(Jobs.class);
      Reports reports = replica.bean(Reports.class);
      assertThat(jobs.list()).extracting(JobInfo::name).contains("report.acme");
      JobTester.run(jobs, "report.acme", Instant.now());
      assertThat(reports.sent()).containsExactly("acme");
      JobTester.run(jobs, "summary", Instant.now());
      assertThat(reports.sent()).containsExactly("acme", "summary");
    }
  }

  @Test
  void aLockThatHasMovedToTheTransactionsStartLosesNoUpdate() throws Exception {
    List<Class<?>> beans = List.of(Shop.class, Stock.class);
    try (Replica a = Replica.start(beans, "a", url);
        Replica b = Replica.start(beans, "b", url)) {
      assertThatThrownBy(() -> a.bean(Shop.class).buyAsBefore(1))
          .isInstanceOf(RejectedException.class);

      FutureTask<Void> other = new FutureTask<>(() -> buyFive(b), null);
      new Thread(other).start();
      buyFive(a);
      other.get();

      assertThat(database.queryForObject("SELECT units FROM stock", Integer.class)).isZero();
      assertThat(database.queryForList("SELECT * FROM sale")).hasSize(10);
    }
  }

  private static void buyFive(Replica replica) {
    for (int i = 0; i < 5; i++) {
      replica.bean(Shop.class).buy(1);
    }
  }

  @Test
  void everyReplicaFlushesItsOwnQueue() {
    try (Replica a = Replica.start(List.of(Views.class), "a", url);
        Replica b = Replica.start(List.of(Views.class), "b", url)) {
      a.bean(Views.class).add("a");
      b.bean(Views.class).add("b");

      String query = "SELECT page FROM page_view ORDER BY page";
      Await.until(() -> database.queryForList(query, String.class).equals(List.of("a", "b")));
    }
  }

  @Retention(RetentionPolicy.RUNTIME)
  @ClusterJob(name = "", cron = "0 0 3 * * *", maxAttempts = 1)
  public @interface NightlyJob {
    @AliasFor(annotation = ClusterJob.class)
    String name();
  }

  static class Reports {
    private final List<String> sent = new CopyOnWriteArrayList<>();

    Map<String, String> cronByTenant() {
      return Map.of("acme", "0 0 6 * * *", "globex", "0 0 7 * * *");
    }

    void send(String tenant) {
      sent.add(tenant);
    }

    List<String> sent() {
      return sent;
    }

    @NightlyJob(name = "summary")
    public void summarize() {
      send("summary");
    }
  }

  static class Schedules {
    @Bean
    ApplicationRunner reportSchedules(Jobs jobs, Reports reports) {
      return _ -> {
        for (var tenant : reports.cronByTenant().entrySet()) {
          String name = "report." + tenant.getKey();
          jobs.schedule(
              JobDefinition.of(name, tenant.getValue()), _ -> reports.send(tenant.getKey()));
        }
      };
    }
  }

  static class Shop {
    @Autowired private JdbcTemplate jdbc;
    @Autowired private Stock stock;

    // docs begin
    @ClusterLock(name = "stock", key = "#item", wide = true) // was only on reserve()
    @Transactional
    public void buy(long item) {
      jdbc.update("INSERT INTO sale VALUES (?)", item);
      stock.reserve(item); // can keep the same lock, for its other callers
    }

    // docs end

    @Transactional
    public void buyAsBefore(long item) {
      buy(item);
    }
  }

  static class Stock {
    @Autowired private JdbcTemplate jdbc;

    @ClusterLock(name = "stock", key = "#item", wide = true)
    public void reserve(long item) {
      int units = jdbc.queryForObject("SELECT units FROM stock", Integer.class);
      jdbc.update("UPDATE stock SET units = ?", units - 1);
    }
  }

  @EnableScheduling
  static class Views {
    private final Queue<String> views = new ConcurrentLinkedQueue<>();
    @Autowired private JdbcTemplate jdbc;

    void add(String page) {
      views.add(page);
    }

    // docs begin
    @Scheduled(fixedDelay = 1_000)
    @ClusterLock(name = "views") // only if two flushes must not overlap
    public void flush() {
      for (int left = views.size(); left > 0; left--) {
        jdbc.update("INSERT INTO page_view VALUES (?)", views.element());
        views.remove(); // after the write, which can fail
      }
    }
    // docs end
  }
}

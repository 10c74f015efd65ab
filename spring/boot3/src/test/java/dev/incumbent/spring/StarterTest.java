package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.locks.Locks;
import io.micrometer.core.instrument.MeterRegistry;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/** What the starter does for an application. Runs under each version of Spring Boot. */
@Tag("spring")
@Tag("ci")
class StarterTest {
  /** Its successor has to wait until it is over. */
  private static final String SHORT_LEASE = "incumbent.ttl=5s";

  private final String database = Replica.memory(getClass().getSimpleName() + System.nanoTime());

  @Test
  void onlyTheLeaderRunsAScheduledMethodUntilItStops() {
    try (Replica a = Replica.start("a", database)) {
      a.awaitLeading();
      try (Replica b = Replica.start("b", database)) {
        int before = a.writers().size();
        Replica.await(() -> a.writers().size() > before + 5, "runs go on");
        assertThat(a.writers()).containsOnly("a");

        a.stop();

        Replica.await(() -> b.writers().contains("b"), "the other one runs it");
        int last = b.writers().lastIndexOf("a");
        assertThat(b.writers().subList(0, last + 1)).containsOnly("a");
      }
    }
  }

  @Test
  void aMethodWithAResultThrowsOnAStandbyAndNamesTheElection() {
    try (Replica a = Replica.start("a", database)) {
      a.awaitLeading();
      try (Replica b = Replica.start("b", database)) {
        assertThat(a.job().leader()).isEqualTo("a");
        assertThatThrownBy(() -> b.job().leader())
            .isInstanceOf(NotLeadingException.class)
            .hasMessageContaining("Job.leader()")
            .hasMessageContaining("is not the leader of election 'job'");
        assertThat(a.job().count()).isEqualTo(1);
        assertThat(b.job().count()).isZero();
        b.job().run();
        assertThat(b.writers()).doesNotContain("b");
      }
    }
  }

  @Test
  void workOfTheApplicationsOwnWritesUnderTheInjectedOptions() {
    try (Replica a = Replica.start("a", database)) {
      CompletableFuture<Integer> read = new CompletableFuture<>();
      JdbcTemplate jdbc = a.bean(JdbcTemplate.class);
      a.bean(Incumbent.class)
          .lead(
              "mail",
              a.bean(LeadOptions.class),
              _ -> read.complete(jdbc.queryForObject("SELECT 1", Integer.class)));
      assertThat(read).succeedsWithin(1, TimeUnit.MINUTES).isEqualTo(1);
    }
  }

  @Test
  void s3_whatAFormerLeaderStillWritesIsRefusedAndCounted() throws Exception {
    ExecutorService threads = Executors.newSingleThreadExecutor();
    try (Replica a = Replica.start("a", database, SHORT_LEASE)) {
      a.awaitLeading();
      try (Replica b = Replica.start("b", database, SHORT_LEASE)) {
        CompletableFuture<Integer> late = new CompletableFuture<>();
        threads.execute(() -> {
          try {
            late.complete(a.job().runSlowly());
          } catch (Throwable t) {
            late.completeExceptionally(t);
          }
        });
        a.job().awaitHeld();
        a.revoke();
        Replica.await(() -> b.writers().contains("b"), "the other one leads");
        a.job().goOn();

        assertThatThrownBy(() -> late.get(1, TimeUnit.MINUTES))
            .hasCauseInstanceOf(StaleTokenException.class);
        assertThat(b.writers()).doesNotContain("a late");
        assertThat(
                a.bean(MeterRegistry.class)
                    .get("incumbent.stale.writes.refused")
                    .functionCounter()
                    .count())
            .isPositive();
      }
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  void s5_whatRunsEndsUnderItsLeadershipBeforeThePoolCloses() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try (Replica a = Replica.start("a", database);
        Replica b = Replica.start("b", database)) {
      Replica leader = leaderOf(a, b);
      Replica other = leader == a ? b : a;
      Replica.Job job = leader.job();
      var run = threads.submit(job::runSlowly);
      Queue<Object> events = job.events();
      job.awaitHeld();
      Leadership leadership = leader.leadership();
      var closing = threads.submit(leader::stop);
      Replica.await(() -> leadership.stopSignal().cause().isPresent(), "the application stops");
      job.goOn();

      assertThat(run.get(1, TimeUnit.MINUTES)).isEqualTo(1);
      closing.get(1, TimeUnit.MINUTES);
      other.awaitLeading();
      assertThat(other.writers()).anyMatch(it -> it.endsWith(" late"));
      assertThat(events)
          .last()
          .isInstanceOfSatisfying(
              LeadershipEnded.class,
              it -> assertThat(it.reason()).isIn(EndReason.RESIGNED, EndReason.CLOSED));
    } finally {
      threads.shutdownNow();
    }
  }

  private static Replica leaderOf(Replica a, Replica b) {
    Replica.await(() -> leads(a) || leads(b), "one leads");
    return leads(a) ? a : b;
  }

  private static boolean leads(Replica replica) {
    return replica.bean(LeaderElections.class).findLeadership("job").isPresent();
  }

  @Test
  void theApplicationHearsOfEachLeadershipAndItsMetersShowIt() {
    Queue<Object> events;
    try (Replica a = Replica.start("a", database)) {
      a.awaitLeading();
      events = a.job().events();
      MeterRegistry meters = a.bean(MeterRegistry.class);
      assertThat(meters.get("incumbent.leading").tags("election", "job", "candidate", "a").gauge())
          .satisfies(it -> assertThat(it.value()).isEqualTo(1));
      assertThat(meters.get("incumbent.lease.left").timeGauge().value(TimeUnit.MILLISECONDS))
          .isBetween(1.0, 20_000.0);
      assertThat(meters.get("incumbent.grants").counter().count()).isEqualTo(1);
      // It leaves out an election of which the coordinator does not tell within a second.
      ReplicaStatus status = a.bean(ReplicaStatus.class);
      Replica.await(() -> "a".equals(status.leaders().get("job")), "it is named as the leader");
    }
    assertThat(events).hasSize(2).first().isInstanceOf(LeadershipStarted.class);
  }

  @Test
  void testsOfTheApplicationCanElectInMemory() {
    try (Replica a = Replica.start("a", database, "incumbent.coordinator=mem:application")) {
      a.awaitLeading();
      Replica.await(() -> a.writers().contains("a"), "its writes pass the fence");
    }
  }

  @Test
  void aMigrationCanCreateTheFencesTable() {
    try (Replica a =
        Replica.start(
            "a",
            database,
            "incumbent.create-tables=false",
            "spring.sql.init.mode=always",
            "spring.sql.init.schema-locations="
                + "classpath:incumbent/fence/flyway/h2/R__incumbent_fence.sql")) {
      a.awaitLeading();
      Replica.await(() -> a.writers().contains("a"), "its writes pass the fence");
    }
  }

  @Test
  void namesTheRemedyIfTheUserCannotCreateTheFencesTable() throws SQLException {
    String url = "jdbc:h2:mem:unprivileged" + System.nanoTime();
    try (Connection admin = DriverManager.getConnection(url);
        Statement sql = admin.createStatement()) {
      sql.execute("CREATE USER app PASSWORD 'secret'");
      String[] unprivileged = {
        "incumbent.coordinator=mem:unprivileged",
        "spring.datasource.username=app",
        "spring.datasource.password=secret"
      };
      assertThatThrownBy(() -> Replica.start(List.of(), "a", url, unprivileged).close())
          .hasMessageContaining("Cannot create the table incumbent_fence (Not enough rights")
          .hasMessageContaining("incumbent.create-tables=false");
    }
  }

  @Test
  void usesExistingTablesThatTheUserCouldNotCreate() throws Exception {
    try (Replica replica = startWithPrivileges("SELECT, INSERT, UPDATE")) {
      Locks locks = replica.bean(ClusterLocks.class).builder("orders").build();

      assertThat(locks.<String, Exception>call(1, Duration.ofMinutes(1), _ -> "paid"))
          .isEqualTo("paid");
    }
  }

  @Test
  void doesNotStartIfTheUserCannotAddRowsToTheFence() {
    assertThatThrownBy(() -> startWithPrivileges("SELECT, UPDATE").close())
        .hasMessageContaining("Not enough rights for object \"PUBLIC.INCUMBENT_FENCE\"");
  }

  @Test
  void timeoutOfALockNamesAMissingPrivilege() throws Exception {
    try (Replica replica = startWithPrivileges("SELECT", "incumbent.create-tables=false")) {
      Locks locks = replica.bean(ClusterLocks.class).builder("orders").build();

      Replica.await(
          () ->
              catchThrowable(() -> locks.call(1, Duration.ofSeconds(1), _ -> ""))
                  .getMessage()
                  .contains("Not enough rights"),
          "a timeout names the cause");
    }
  }

  /** Lets the administrator create the tables, and then starts a replica as another user. */
  private Replica startWithPrivileges(String privileges, String... properties) throws Exception {
    try (Replica owner = Replica.start(List.of(), "owner", database)) {
      Locks locks = owner.bean(ClusterLocks.class).builder("set-up").build();
      locks.call(1, Duration.ofMinutes(1), _ -> "");
      JdbcTemplate jdbc = owner.bean(JdbcTemplate.class);
      jdbc.execute("CREATE USER app PASSWORD 'secret'");
      jdbc.execute("GRANT " + privileges + " ON SCHEMA PUBLIC TO app");
    }
    List<String> all = new ArrayList<>(List.of(properties));
    all.addAll(List.of("spring.datasource.username=app", "spring.datasource.password=secret"));
    // Only an administrator may give H2's settings in the URL.
    return Replica.start(List.of(), "a", database.split(";", -1)[0], all.toArray(String[]::new));
  }

  @Test
  void theFencedPoolKeepsItsTypeAndItsMeters() {
    try (Replica a = Replica.start("a", database)) {
      assertThat(a.bean(HikariDataSource.class).getJdbcUrl()).isEqualTo(database);
      assertThat(a.bean(MeterRegistry.class).find("jdbc.connections.active").gauge()).isNotNull();
    }
  }
}

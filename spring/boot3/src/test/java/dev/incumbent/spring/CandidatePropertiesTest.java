package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Revocation;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.shards.Shards;
import dev.incumbent.spring.CampaignTest.Ready;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.annotation.Bean;
import org.springframework.transaction.annotation.Transactional;

/** The properties for priority, preference and revocation. */
@Tag("spring")
@Isolated
class CandidatePropertiesTest {
  @RegisterExtension final ConsoleLog log = new ConsoleLog();

  private final TestCoordinator coordinator = TestCoordinator.start();
  private final String database = Replica.memory(UUID.randomUUID().toString());

  @AfterEach
  void closeCoordinator() {
    coordinator.close();
  }

  private Replica start(List<Class<?>> beans, String name, String... more) {
    Stream<String> common =
        Stream.of("incumbent.coordinator=" + coordinator.uri(), "incumbent.shards.tenants.count=4");
    return Replica.start(
        beans, name, database, Stream.concat(common, Stream.of(more)).toArray(String[]::new));
  }

  private static ElectionView.Holder holder(Incumbent incumbent, String election) {
    var read =
        incumbent
            .coordinator()
            .elections()
            .find(new ElectionName(election), Freshness.LINEARIZABLE);
    return read.join().value().orElseThrow().view().holder().orElseThrow();
  }

  @Test
  void aPreferredReplicaWithItsOwnOptionsTakesOverUnderItsNameAndLeavesTheShardsBalanced() {
    try (Replica secondary = start(List.of(Ready.class), "secondary");
        Replica primary =
            start(
                List.of(Ready.class, OwnOptions.class),
                "primary",
                "incumbent.priority=10",
                "incumbent.prefer-after=0s",
                "incumbent.prefer-interval=1s")) {
      primary.awaitLeading();
      assertThat(primary.leadership().candidate().value()).isEqualTo("primary");
      assertThat(log.text())
          .containsOnlyOnce(
              "In election 'job', this replica takes over from a leader with a priority below 10 after 1s");
      Await.until(() ->
          Stream.of(primary, secondary).allMatch(it -> it.bean(Shards.class).owned().size() == 2));
    }
  }

  @Test
  void shardsHaveTheSamePriorityOnEveryReplica() {
    try (Replica only = start(List.of(Ready.class, Recording.class), "a", "incumbent.priority=9")) {
      Await.until(() -> only.bean(Shards.class).owned().size() == 4);
      assertThat(only.bean(Recording.class).campaigns)
          .map(CampaignConfig.Builder::build)
          .map(it -> it.election().value() + " " + it.priority())
          .contains("job 9", "tenants/shard/0 0")
          .noneMatch(it -> it.startsWith("tenants/") && it.endsWith(" 9"));
    }
  }

  @Test
  void whatTheBeanSetsWins() {
    try (Replica only =
        start(
            List.of(Ready.class, NamedOptions.class),
            "a",
            "incumbent.prefer-after=5s",
            "incumbent.priority=1")) {
      assertThat(only.leadership().candidate().value()).isEqualTo("own");
      assertThat(log.text())
          .contains("priority below 7 after 5m", "for 5m (incumbent.prefer-interval)");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "unused=, AFTER_LEASE, ON_SUSPICION",
    "incumbent.revocation=after-lease, AFTER_LEASE, AFTER_LEASE",
    "incumbent.revocation=on-suspicion, ON_SUSPICION, ON_SUSPICION",
    "incumbent.fast-failover=true, ON_SUSPICION, ON_SUSPICION"
  })
  void theRevocationAppliesToMethodsShardsAndJobs(
      String setting, Revocation expected, Revocation ofJobs) {
    for (Class<?> options : List.of(Object.class, OwnOptions.class)) {
      try (Replica only = start(List.of(Ready.class, Booking.class, options), "a", setting)) {
        Await.until(() -> only.bean(Shards.class).owned().size() == 4);
        for (String election : List.of("job", "tenants/shard/0", "tenants/member/0")) {
          assertThat(holder(only.bean(Incumbent.class), election).revocation())
              .as("%s with %s", election, options)
              .isEqualTo(expected);
        }
        JobTester.run(only.bean(Jobs.class), "book", Instant.now());
        assertThat(only.bean(Booking.class).revocation()).isEqualTo(ofJobs);
      }
    }
  }

  @Test
  void unfencedWorkWaitsForTheLeaseEvenWithOnSuspicion() {
    String[] settings = {"incumbent.revocation=on-suspicion", "incumbent.fenced=false"};
    try (Replica only = start(List.of(Ready.class), "a", settings)) {
      only.awaitLeading();
      assertThat(holder(only.bean(Incumbent.class), "job").revocation())
          .isEqualTo(Revocation.AFTER_LEASE);
    }
  }

  static class OwnOptions {
    @Bean
    LeadOptions options(DataSource database) throws SQLException {
      return LeadOptions.defaults()
          .fencedBy(database.unwrap(FencedDataSource.class).fence())
          .campaign(it -> it.maxTenure(Duration.ofDays(1)));
    }
  }

  static class Recording {
    final List<CampaignConfig.Builder> campaigns = new CopyOnWriteArrayList<>();

    @Bean
    LeadOptions options() {
      return LeadOptions.defaults()
          .campaign(it -> {
            campaigns.add(it);
            return it;
          });
    }
  }

  static class NamedOptions {
    @Bean
    LeadOptions options() {
      return LeadOptions.defaults().candidate("own").priority(7);
    }
  }

  static class Booking {
    private final Incumbent incumbent;
    private volatile Revocation revocation;

    Booking(Incumbent incumbent) {
      this.incumbent = incumbent;
    }

    @ClusterJob(name = "book", cron = "-")
    @Transactional
    public void run(JobRun run) {
      revocation = holder(incumbent, "job/book").revocation();
    }

    public Revocation revocation() {
      return revocation;
    }
  }
}

package dev.incumbent.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.files.FileFence;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.test.TestCoordinator;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;

/** The {@code fences} of {@link LeaderOnly} and {@link ClusterJob}, with a file fence. */
@Tag("spring")
class NamedFencesTest {
  private final TestCoordinator coordinator = TestCoordinator.start();
  private final Incumbent operator = coordinator.connect();
  private final String url = Replica.memory(UUID.randomUUID().toString());

  @TempDir Path root;

  @AfterEach
  void closeCoordinator() {
    coordinator.close();
  }

  private Replica start(String name, Class<?> application, String... settings) {
    Stream<String> common = Stream.of("incumbent.coordinator=" + coordinator.uri(), "root=" + root);
    return Replica.start(
        List.of(FenceConfiguration.class, application),
        name,
        url,
        Stream.concat(common, Stream.of(settings)).toArray(String[]::new));
  }

  private FileFence create(String directory, String election) {
    String cluster = operator.coordinator().nodes().getFirst().view().orElseThrow().cluster();
    FileFence fence = FileFence.of(root.resolve(directory));
    assertThat(fence.create(new TokenSpace(cluster, new ElectionName(election)))).isTrue();
    return fence;
  }

  private ElectionView view() {
    return operator
        .coordinator()
        .elections()
        .find(new ElectionName("job"), Freshness.LINEARIZABLE)
        .join()
        .value()
        .orElseThrow()
        .view();
  }

  @Test
  void claimsTheNamedFenceAndTheDataSourcesButNoOther() throws IOException {
    create("reports", "job");
    FileFence unnamed = create("unnamed", "job");
    try (Replica a = start("a", Reports.class)) {
      a.bean(Reports.class).write("current", () -> {});
      assertThat(unnamed.findState().orElseThrow().token()).isZero();
      assertThat(
              a.bean(JdbcTemplate.class)
                  .queryForObject(
                      "SELECT token FROM incumbent_fence WHERE scope = 'job'", Long.class))
          .isEqualTo(a.leadership().token().value());

      assertThatThrownBy(() -> a.bean(Reports.class).write("stale", () -> a.pause(coordinator)))
          .isInstanceOf(StaleTokenException.class);
      assertThat(root.resolve("reports/report")).hasContent("current");
    }
  }

  /** The Redis fence gives up the leadership after a failover. */
  @Test
  void theOnlyReplicaClaimsAgainAfterAMethodGaveUp() throws IOException {
    FileFence fence = create("reports", "job");
    try (Replica a = start("a", Reports.class)) {
      a.awaitLeading();
      long before = fence.findState().orElseThrow().token();
      Runnable giveUp = () -> CurrentLeadership.find().orElseThrow().giveUp("a failover");
      assertThatThrownBy(() -> a.bean(Reports.class).write("lost", giveUp))
          .isInstanceOf(LeadershipLostException.class);

      Replica.await(() -> fence.findState().orElseThrow().token() > before, "a new claim");
      a.awaitLeading();
      a.bean(Reports.class).write("again", () -> {});
      assertThat(root.resolve("reports/report")).hasContent("again");
    }
  }

  @Test
  void aNamedFenceDoesNotShortenTheWaitForTheLease() {
    create("reports", "job");
    try (Replica a = start("a", Reports.class, "incumbent.fenced=false")) {
      a.awaitLeading();
      assertThat(view().holder().orElseThrow().revocation()).isEqualTo(Revocation.AFTER_LEASE);
    }
  }

  @Test
  void aJobClaimsOnlyItsOwnFence() {
    FileFence fence = create("reports", "job/report");
    try (Replica a = start("a", ReportJob.class)) {
      RunRecord run = JobTester.run(a.bean(Jobs.class), "report", Instant.EPOCH);
      assertThat(root.resolve("reports/report")).hasContent(Instant.EPOCH.toString());
      assertThat(JobTester.run(a.bean(Jobs.class), "other", Instant.EPOCH)).isNotNull();
      assertThat(fence.findState().orElseThrow().token()).isEqualTo(run.token());
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Reports.class, ReportJob.class})
  void rejectsANameThatIsNotAFenceBean(Class<?> application) {
    String method = " on " + application.getSimpleName() + ".write(): ";
    assertThatThrownBy(() -> start("a", application, "fence=typo"))
        .rootCause()
        .hasMessageContainingAll(method, "no fence bean named 'typo'", "reportsFence");
    assertThatThrownBy(() -> start("a", application, "fence=jdbcTemplate"))
        .rootCause()
        .hasMessageContainingAll(method, "JdbcTemplate, not a Fence");
  }

  @Test
  void rejectsMethodsOfOneElectionThatDisagree() {
    assertThatThrownBy(() -> start("a", Disagreeing.class))
        .rootCause()
        .hasMessageContainingAll(
            "election 'job'", "Disagreeing.with() has [reportsFence]", "without() has []");
  }

  @Test
  void aVersionWithoutTheFenceTakesOverAfterAShutdown() {
    create("reports", "job");
    try (Replica newer = start("newer", Reports.class)) {
      newer.awaitLeading();
    }
    try (Replica older = start("older", Older.class)) {
      older.awaitLeading();
    }
  }

  @Test
  void aVersionWithoutTheFenceTakesOverAfterACrashOnceItIsRetired() {
    create("reports", "job");
    try (Replica newer = start("newer", Reports.class, "incumbent.ttl=5s")) {
      newer.awaitLeading();
      Runnable reconnect = coordinator.cutOff("job");
      try (Replica older = start("older", Older.class, "incumbent.ttl=5s")) {
        Replica.await(() -> view().conditions().failedPromotion().isPresent(), "it cannot lead");
        assertThat(view().conditions().failedPromotion().orElseThrow().detail())
            .contains("a predecessor used fence 'file:reports'");
        assertThat(older.leads("job")).isFalse();

        operator
            .coordinator()
            .elections()
            .operate(new ElectionName("job"), new OperatorAct.RetireFence("file:reports"))
            .join();
        older.awaitLeading();
      } finally {
        reconnect.run();
      }
    }
  }

  static class FenceConfiguration {
    @Bean
    FileFence reportsFence(@Value("${root}") String root) {
      return FileFence.of(Path.of(root, "reports"));
    }

    @Bean
    FileFence unnamedFence(@Value("${root}") String root) {
      return FileFence.of(Path.of(root, "unnamed"));
    }
  }

  static class Reports {
    @Autowired
    @Qualifier("reportsFence")
    FileFence fence;

    @LeaderOnly(value = "job", fences = "${fence:reportsFence}")
    public void write(String text, Runnable before) throws IOException {
      before.run();
      fence.as(CurrentLeadership.find().orElseThrow()).replace("report", text.getBytes(UTF_8));
    }
  }

  static class ReportJob {
    @Autowired
    @Qualifier("reportsFence")
    FileFence fence;

    @ClusterJob(name = "report", cron = "-", fences = "${fence:reportsFence}")
    public void write(JobRun run) throws IOException {
      fence.as(run.leadership()).replace("report", run.scheduledFor().toString().getBytes(UTF_8));
    }

    @ClusterJob(name = "other", cron = "-")
    public void other() {}
  }

  static class Older {
    @LeaderOnly("job")
    public void write() {}
  }

  static class Disagreeing {
    @LeaderOnly(value = "job", fences = "reportsFence")
    public void with() {}

    @LeaderOnly("job")
    public void without() {}
  }
}

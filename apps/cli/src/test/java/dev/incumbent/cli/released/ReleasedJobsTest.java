package dev.incumbent.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.incumbent.Incumbent;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.election.Coordinator;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.JdbcFence;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobStore;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.RunState;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.sqlite.SQLiteDataSource;

/** The jobs and shards in the tables of a released version come back whole, and continue. */
@Timeout(180)
@ParameterizedClass
@EnumSource(value = Released.class, from = "V0_3")
@Tag("cli")
@Tag("ci")
final class ReleasedJobsTest {
  @Parameter Released release;
  @TempDir Path directory;

  private final SQLiteDataSource database = new SQLiteDataSource();

  @BeforeEach
  void copy() throws Exception {
    database.setUrl("jdbc:sqlite:" + release.copy("jobs.db", directory));
    database.setBusyTimeout(60_000);
  }

  @Test
  void listsTheSameRunsAndSchedules() throws Exception {
    assertHistoryIsKept();
    JobStore store = JobStore.of(database);
    assertThat(store.get("yearly").paused()).isTrue();
    assertThat(store.get("invoices").paused()).isFalse();
    assertThat(CommandLineRun.of("jobs", "list", "--json", "--url", database.getUrl()).out())
        .contains("0 0 4 1 1 *", "Europe/Berlin", "*/2 * * * * *");
  }

  /** It waits for a requested run, because this host's clock may be before the stored instants. */
  @Test
  void runsNoStoredInstantAgain() throws Exception {
    Instant lastRun =
        Instant.ofEpochMilli(
            release
                .answers("invoices.json")
                .getFirst()
                .said()
                .get("scheduledForMillis")
                .getAsLong());
    List<Instant> scheduled = new CopyOnWriteArrayList<>();
    try (Incumbent incumbent = Incumbent.connect(database);
        Jobs jobs = Jobs.builder(incumbent, FencedDataSource.of(database)).build()) {
      jobs.scheduleTransactional(
          JobDefinition.of("invoices", "*/2 * * * * *", ZoneOffset.UTC),
          (run, _) -> scheduled.add(run.scheduledFor()));
      assertThat(jobs.runNow("invoices", lastRun.plusSeconds(1))).isTrue();
      Await.until(() ->
          jobs.history("invoices", 100).stream()
              .anyMatch(run -> run.isManual() && run.state() == RunState.SUCCEEDED));
    }
    assertThat(scheduled).isNotEmpty().allMatch(lastRun::isBefore);
    assertHistoryIsKept();
  }

  @Test
  void grantsEachShardALargerTokenThatItsFenceAccepts() throws Exception {
    try (Coordinator coordinator = Released.connect(database.getUrl())) {
      for (int shard = 0; shard < 4; shard++) {
        String election = "accounts/shard/" + shard;
        JdbcFence fence = JdbcFence.of(database, election, election);
        assertThat(fence.findRecord().orElseThrow().token()).isEqualTo(1);
        assertThat(Released.lead(coordinator, election, fence).token().value()).isGreaterThan(1);
      }
    }
  }

  private void assertHistoryIsKept() throws Exception {
    List<EarlierAnswer> then = release.answers("invoices.json");
    CommandLineRun history =
        CommandLineRun.of(
            "jobs", "history", "invoices", "--limit=100", "--json", "--url", database.getUrl());
    List<String> all = history.out().lines().toList();
    assertThat(all).as(history.err()).hasSizeGreaterThanOrEqualTo(then.size());
    for (int i = 0; i < then.size(); i++) {
      then.get(i).assertContainedIn(JsonParser.parseString(all.get(all.size() - then.size() + i)));
    }
  }
}

package shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.election.internal.FencedLeadership;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.quarkus.ClusterJob;
import dev.incumbent.spi.ForwardingLeadership;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.transaction.Transactional;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is retried, repeated and adjusted if a job sets nothing. */
@Timeout(120)
public class JobDefaultsTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.of("quarkus.hibernate-orm.schema-management.strategy=update", Note.class);

  @Inject Jobs jobs;

  @ParameterizedTest
  @CsvSource({
    "plain, FAILED",
    "joining, RETRYING",
    "suspending, FAILED",
    "inner, FAILED",
    "elsewhere, FAILED"
  })
  void retriesOnlyAJobWhoseWritesRollBack(String job, String state) throws InterruptedException {
    Optional<RunRecord> first = Optional.empty();
    for (; first.isEmpty(); Thread.sleep(50)) {
      first = jobs.history(job, 99).stream().filter(it -> it.failures() > 0).findAny();
    }

    assertThat(first.get().detail()).endsWith("planted");
    assertThat(first.get().state()).isEqualTo(RunState.valueOf(state));
  }

  @Test
  void rollsBackAndRepeatsAJobThatReturnsAtItsStopSignal() {
    assertThat(JobTester.run(jobs, "stopping", Instant.EPOCH).attempts()).isEqualTo(2);
  }

  @Test
  void adjustsATimeThatTheClocksSkip() {
    assertThat(jobs.store().get("night").schedule().orElseThrow().isAdjustedForDst()).isTrue();
  }

  @ApplicationScoped
  public static class Work {
    @Inject DataSource database;

    @ClusterJob(name = "plain", cron = "*/5 * * * * *")
    void plain() {
      throw new IllegalStateException("planted");
    }

    @ClusterJob(name = "suspending", cron = "*/5 * * * * *", backoff = "1h")
    @Transactional
    void suspending() {
      QuarkusTransaction.suspendingExisting().call(this::insert);
      plain();
    }

    @ClusterJob(name = "joining", cron = "*/5 * * * * *", backoff = "1h")
    @Transactional
    void joining() {
      QuarkusTransaction.joiningExisting().call(this::insert);
      plain();
    }

    @ClusterJob(name = "inner", cron = "*/5 * * * * *", backoff = "1h")
    @Transactional
    void inner() {
      QuarkusTransaction.requiringNew().call(this::insert);
      plain();
    }

    @ClusterJob(name = "elsewhere", cron = "*/5 * * * * *", backoff = "1h")
    @Transactional
    void elsewhere() throws Exception {
      FutureTask<Integer> write = new FutureTask<>(this::insert);
      new Thread(CurrentLeadership.wrap(write)).start();
      write.get();
      plain();
    }

    @ClusterJob(name = "stopping", cron = "-")
    @Transactional
    void stopping(JobRun run) throws InterruptedException {
      if (run.attempt() == 1) {
        ((FencedLeadership) ForwardingLeadership.unwrap(run.leadership()))
            .signalStop(StopSignal.Cause.HANDOVER);
        run.leadership().stopSignal().await();
      }
    }

    @ClusterJob(name = "night", cron = "0 30 2 31 3 *", zone = "Europe/Berlin")
    void night() {}

    private int insert() throws SQLException {
      try (Connection connection = database.getConnection();
          Statement statement = connection.createStatement()) {
        return statement.executeUpdate("INSERT INTO Note VALUES (random_uuid())");
      }
    }
  }
}

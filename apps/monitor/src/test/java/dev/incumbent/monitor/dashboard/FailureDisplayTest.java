package dev.incumbent.monitor.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Conditions;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Read;
import dev.incumbent.jobs.JobSummary;
import dev.incumbent.monitor.exporter.ElectionMetrics;
import dev.incumbent.monitor.format.HealthOutput;
import dev.incumbent.monitor.health.ElectionJobs;
import dev.incumbent.monitor.health.HealthReport;
import dev.incumbent.monitor.read.ElectionMonitor;
import dev.incumbent.monitor.read.JobMonitor;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.periodic.JobSchedule;
import dev.incumbent.periodic.JobStatus;
import dev.incumbent.periodic.PeriodicRun;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FailureDisplayTest {
  private static final String ROOT = "java.net.ConnectException: refused";

  /** Its work started at 09:00 and failed at 12:00. */
  private static Listing failed(JobStatus before) {
    Duration led = Duration.ofHours(3);
    var run =
        new PeriodicRun(
            "anna",
            Listing.NOW.minus(led),
            Optional.of(led),
            PeriodicRun.Result.FAILED,
            OptionalInt.empty());
    String detail = JobRecord.detail(before.after(run, run.start()), JobStatus.NONE);
    return new Listing("outbox").ended(EndReason.RESIGNED, Duration.ZERO, detail);
  }

  @Test
  void datesAServicesFailureByTheEndOfItsLeadership() {
    Listing service = failed(JobStatus.NONE);

    assertThat(HealthOutput.line(service.health())).contains("last failure 2026-03-01T12:00:00Z");
    assertThat(HealthOutput.full(service.health())).contains("last failure  2026-03-01T12:00:00Z");
    assertThat(metrics(service))
        .contains("failure_timestamp_seconds{election=\"outbox\"} " + Listing.NOW.getEpochSecond());
  }

  private static String metrics(Listing listing) {
    var report = HealthReport.of(List.of(listing.listed()), Listing.NOW);
    var overview = new ElectionMonitor.Overview(Optional.of(report), Optional.empty());
    return ElectionMetrics.of(overview, JobMonitor.JobOverview.NONE, "").toString();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          java.lang.IllegalStateException: no account for Miller       | IllegalStateException
          java.lang.NullPointerException                               | NullPointerException
          com.shop.Declined: Miller                                    | Declined
          a.BatchException: Miller; caused by a.S3Exception: Miller    | S3Exception
          java.lang.RuntimeException: java.io.IOException: Miller      | IOException
          PSQLException: ERROR: Miller; in DataException: Miller       | PSQLException
          Shard 3 failed: HttpException$BadGateway: Miller             | HttpException$BadGateway
          KeyError: Miller                                             | KeyError
          Error: Miller (Miller)                                       | Error
          could not fence: exit code 7: Miller                         | exit code 7
          IllegalStateException: unknown user: anna.maria.Miller       | IllegalStateException
          com.shop.Declined: anna.maria.Miller; try again              | Declined
          a.BatchException: 1; caused by com.shop.Declined: a.b.Miller | Declined
          KeyError: unknown status: MillerError                        | KeyError
          invalid bearer: eyJhbGci.eyJzdWIi.Miller_x9                  | other
          eyJhbGci.eyJzdWIi.Miller_x9: expired                         | other
          Miller: not found                                            | other
          anna.Miller: not found                                       | other
          no account for MillerError                                   | other
          """)
  void theExporterNamesAnErrorsClassAndNothingOfItsMessage(String error, String cause) {
    Listing service = new Listing("a").ended(EndReason.RESIGNED, Duration.ZERO, "error: " + error);

    assertThat(metrics(service)).contains("cause=\"" + cause + "\"").doesNotContain("Miller");
  }

  @Test
  void theExporterNamesAFailedCommandsExitCode() {
    String record =
        "[job every=3600000 bad=%s,5,3,FAILED, tries=1,%1$s]".formatted(Listing.NOW.toEpochMilli());

    assertThat(metrics(new Listing("a").ended(EndReason.RESIGNED, Duration.ZERO, record)))
        .contains("cause=\"exit code 3\"");
  }

  @Test
  void datesAJobsFailureByTheStartOfItsRun() {
    Listing job =
        failed(JobStatus.NONE.scheduled(JobSchedule.every(Duration.ofDays(1)), Listing.NOW));

    assertThat(HealthOutput.full(job.health())).contains("last failure  2026-03-01T09:00:00Z");
  }

  @Test
  void aCrashThatNoRecordRepeatsLeavesTheHistoryIncomplete() {
    JobStatus scheduled =
        JobStatus.NONE.scheduled(JobSchedule.every(Duration.ofDays(1)), Listing.NOW);
    Duration ago = Duration.ofHours(5);

    assertThat(ElectionJobs.completeSince(failed(scheduled).health())).isEmpty();
    assertThat(
            ElectionJobs.completeSince(
                failed(scheduled).ended(EndReason.EXPIRED, ago, "").health()))
        .contains(Listing.NOW.minus(ago));
  }

  @Test
  void aServicesFailureIsListedWithItsError() {
    String detail = "error: no broker [job bad=1,1,,FAILED, tries=1,1]";
    Listing service =
        new Listing("outbox")
            .ended(EndReason.RESIGNED, Duration.ZERO, "[job bad=2,1,,CUT_SHORT, tries=1,2]")
            .ended(EndReason.RESIGNED, Duration.ZERO, detail);

    assertThat(ElectionJobs.failures(service.health()))
        .extracting(JobSummary.Outcome::error)
        .containsExactly("no broker");
  }

  @ParameterizedTest
  @ValueSource(strings = {"; caused by ", ": ", ": java.io.IOException: "})
  void showsTheRootCauseBeforeALongWrapper(String link) {
    String error = "shop.SqlException: " + "SELECT $1\n".repeat(50) + link + ROOT;

    assertThat(ElectionConcerns.shorten(error))
        .startsWith(ROOT + "; in shop.SqlException: SELECT $1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {ROOT, "exit code 3", "ConnectException: refused; in RuntimeException: " + ROOT})
  void keepsAnErrorThatStartsWithItsCause(String error) {
    assertThat(ElectionConcerns.shorten(error)).isEqualTo(error);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "db/shop?password=Sesame",
        "app:Sesame@db/shop",
        "app:Sesame…",
        "db/shop?password='Sesame…"
      })
  void masksAPasswordThatAnEarlierVersionStored(String url) {
    String error = "no driver for postgres://" + url;
    var failed = new Conditions.FailedPromotion(Listing.TOKEN, Listing.ANNA, error, 0);
    Listing listing =
        new Listing("orders")
            .conditions(false, false, null, failed)
            .ended(
                EndReason.RESIGNED,
                Duration.ZERO,
                "error: " + error + " [job bad=1,1,,FAILED, tries=1,1]")
            .ended(EndReason.PROMOTION_FAILED, Duration.ZERO, error)
            .ended(EndReason.UNHEALTHY, Duration.ZERO, error);
    Read<String> read = new Read<>("", 0, true, OptionalLong.empty());

    assertThat(
            List.of(
                HealthOutput.line(listing.health()),
                HealthOutput.full(listing.health()),
                HealthOutput.json(listing.health(), read).toString(),
                listing.concerns().toString()))
        .allSatisfy(it -> assertThat(it).contains("no driver", "***").doesNotContain("Sesame"));
  }
}

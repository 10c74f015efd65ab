package dev.incumbent.cli.ui;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import dev.incumbent.cli.Chromium;
import dev.incumbent.cli.http.BrowserOptions;
import dev.incumbent.cli.http.BrowserSite;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.monitor.dashboard.Dashboard;
import dev.incumbent.output.Output;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.net.URI;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The page in Chromium, on two databases, as it is used to find out what is wrong and where. */
@Tag("browser")
@EnabledOnOs(OS.LINUX)
@ParameterizedClass
@ValueSource(strings = {"sqlite", "postgresql"})
class DashboardTriageTest {
  @RegisterExtension static final Chromium CHROMIUM = new Chromium();
  private static PostgresServer postgres;

  @Parameter String database;
  @TempDir Path directory;
  private final List<String> errors = new ArrayList<>();
  private String uri;
  private JobsApplication application;
  private RunningUi ui;
  private Page page;

  @BeforeAll
  static void startPostgres() throws Exception {
    postgres = PostgresServer.begin(List.of("fsync=off"));
  }

  @AfterAll
  static void stopPostgres() throws Exception {
    postgres.destroy();
  }

  @BeforeEach
  void start() throws SQLException {
    uri = database.equals("sqlite") ? "jdbc:sqlite:" + directory.resolve("app.db") : newDatabase();
    end("setup", "[job finished=1]");
    application = new JobsApplication(uri, uri);
    ui = new RunningUi(uri, "200ms", "60s");
    page = CHROMIUM.newPage();
    page.onPageError(errors::add);
  }

  /** In the C locale, PostgreSQL also knows only the case of ASCII letters. */
  private String newDatabase() throws SQLException {
    String name = directory.getFileName().toString().replaceAll("\\W", "");
    try (var connection = DriverManager.getConnection(postgres.url());
        var statement = connection.createStatement()) {
      statement.execute(
          "CREATE DATABASE " + name + " TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C'");
    }
    return postgres.url().replace("/postgres?", "/" + name + "?");
  }

  @AfterEach
  void stop() {
    page.close();
    ui.close();
    application.close();
    Assertions.assertThat(errors).isEmpty();
  }

  /** Ends a leadership of db1/811 with this record. */
  private void end(String election, String note) {
    var config = CampaignConfig.of(new ElectionName(election), new CandidateName("db1/811"));
    try (Coordinator client = Coordinators.connect(uri, ClientConfig.of("test"))) {
      var candidacy = client.campaign(config.build(), it -> it.annotateEnd(note));
      candidacy.finished().toCompletableFuture().join();
    }
  }

  private void endCommand(String election, String exitCode, String result) {
    long now = System.currentTimeMillis();
    end(
        election,
        "[job every=3600000 bad=%s,5,%s,%s, tries=1,%1$s]".formatted(now, exitCode, result));
  }

  /** Records a run that ended five minutes ago as the job's newest. */
  private void record(String job, int run, String state, String detail) throws SQLException {
    application.execute(
        """
        INSERT INTO incumbent_job
          (run, job, scheduled_for, started_at, finished_at, state, attempts, failures, detail, runner)
        VALUES (%s, '%s', %3$s, %3$s, %3$s, '%4$s', 1, 1, '%5$s', 'replica')\
        """
            .formatted(run, job, System.currentTimeMillis() - 300_000, state, detail));
    application.execute(
        "UPDATE incumbent_job SET last_run = %s, revision = revision + 1 WHERE run = 0 AND job = '%s'"
            .formatted(run, job));
  }

  private void fail(String job, String error) throws SQLException {
    application.jobs.schedule(JobDefinition.onRequest(job), _ -> {});
    record(job, 1, "failed", error);
  }

  /** Enough for two pages, with an error that makes each row higher. */
  private void failManyJobs() throws SQLException {
    fail("job", "The disk is full. ".repeat(8));
    String columns =
        "run, revision, schedule, closed, last_run, scheduled_for, started_at, state, attempts, detail, runner";
    application.execute(
        """
        WITH RECURSIVE n(i) AS (SELECT 101 UNION ALL SELECT i + 1 FROM n WHERE i < 175)
        INSERT INTO incumbent_job (job, %1$s)
        SELECT job || '-' || i, %1$s FROM incumbent_job, n WHERE job = 'job'\
        """
            .formatted(columns));
  }

  private Locator item(String text) {
    return page.locator(".concern").filter(new Locator.FilterOptions().setHasText(text));
  }

  @Test
  void saysThatTheMissedRunsOfACommandAreNotRecorded() {
    long now = Instant.now().getEpochSecond();
    end("hourly", "[job cron=%s,UTC,0_*_*_*_* ok=%s000,5,0,]".formatted(now - 5 * 3600, now));
    page.navigate(ui.url() + "#failures");
    assertThat(page.locator(".empty")).containsText("No failed runs");
    assertThat(page.locator("main")).containsText("Missed runs of hourly are not recorded");
    assertThat(page.locator(".empty")).not().containsText("missed");
    page.getByText("hourly").click();
    assertThat(page.locator("main")).containsText("Missed runs are not recorded");
  }

  @Test
  void whileTheApplicationIsDownNoReplicaRunsItsJobsWhateverTheirLastResults() throws Exception {
    for (String job : List.of("failed", "fine", "retrying")) {
      application.deployAndMiss(job);
    }
    record("failed", 1, "failed", "no luck");
    record("retrying", 1, "retrying", "no broker");
    application.execute("UPDATE incumbent_job SET retry_at = finished_at WHERE state = 'retrying'");
    page.navigate(ui.url());
    assertThat(item("No replica is running it").locator(".name")).hasCount(3);
    assertThat(item("Overdue")).hasCount(1);
    assertThat(page.locator("main")).not().containsText("Fix the error");
    assertThat(item("no luck").locator(".badge")).hasText("Failed");
  }

  private Instant dueSince() {
    return Instant.parse(item("Overdue").locator("time").getAttribute("title"));
  }

  @Test
  void aGroupIsDueSinceTheTimeOfItsFirstJob() throws Exception {
    application.deployAndMiss("alpha");
    application.deployAndMiss("zulu");
    application.execute(
        "UPDATE incumbent_job SET closed = '%1$d %1$d:%1$d' WHERE job = 'alpha'"
            .formatted(Instant.now().minus(Duration.ofHours(5)).getEpochSecond()));
    page.navigate(ui.url());
    assertThat(item("Overdue").locator(".name")).hasCount(2);
    Instant ofGroup = dueSince();
    String text = item("Overdue").locator("p").textContent();
    item("Overdue").locator(".name").first().click();
    assertThat(page.locator("h1")).containsText("job/");
    Assertions.assertThat(Duration.between(ofGroup, dueSince()).abs()).hasMinutes(0);
    Assertions.assertThat(text).startsWith("job/zulu has been due since");
  }

  @Test
  void aRestingPointerDoesNotScrollTheNextPageOrASearch() throws Exception {
    failManyJobs();
    page.navigate(ui.url() + "#jobs");
    assertThat(page.locator(".error")).hasCount(50);
    page.locator(".pager").getByText("Next").click();
    assertThat(page.locator(".error")).hasCount(26);
    Assertions.assertThat(page.evaluate("scrollY")).isEqualTo(0);

    page.locator("tbody tr:has-text('job-152')").hover();
    page.locator("#search").fill("job-152");
    assertThat(page.locator(".error")).hasCount(1);
    assertThat(page.locator("main")).hasCSS("margin-top", "0px");
  }

  @Test
  void theLinkBackReturnsToTheRow() throws Exception {
    failManyJobs();
    for (String view : List.of("Jobs", "Failures")) {
      page.navigate(ui.url());
      page.locator(".tabs").getByText(view).click();
      assertThat(page.locator("main bdi:has-text('disk is full')")).hasCount(50);
      Locator row = page.locator("main .name").getByText("job/job-130");
      row.focus();
      double top = row.boundingBox().y;
      row.press("Enter");
      page.getByText("← " + view).click();
      assertThat(row).isFocused();
      Assertions.assertThat(row.boundingBox().y).isCloseTo(top, Assertions.within(1.0));
    }
  }

  private void assertFinds(String text, String... names) {
    page.locator("#search").fill(text);
    assertThat(page.locator("main .name")).hasText(names);
  }

  @Test
  void aSearchFindsAResult() throws Exception {
    endCommand("backup", "", "TIMED_OUT");
    fail("other", "no luck");
    record("other", 2, "unknown", "no result");
    application.jobs.schedule(
        JobDefinition.onRequest("export").timeout(Duration.ofMillis(100)),
        _ -> new CountDownLatch(1).await());
    application.jobs.runNow("export");
    Await.until(() -> application.jobs.store().get("export").failed());
    page.navigate(ui.url() + "#jobs");
    assertFinds("Timed out", "backup", "job/export");
    page.navigate(ui.url() + "#failures");
    assertFinds("unknown", "job/other");
    assertFinds("timed out", "job/export", "backup");
  }

  @Test
  void aSearchLeadsToTheErrorOfAnEarlierRun() throws Exception {
    fail("invoices", "no #1 & no luck");
    record("invoices", 2, "succeeded", "");
    for (String view : List.of("jobs", "elections")) {
      page.navigate(ui.url() + "#" + view);
      assertThat(page.locator("main .name").first()).hasText("job/invoices");
      page.locator("#search").fill("#1 & no");
      page.getByText("Search earlier runs in Failures").click();
      assertThat(page.locator(".run .name")).hasText("job/invoices");
      assertThat(page.locator("#search")).hasValue("#1 & no");
    }
  }

  @Test
  void aSearchIgnoresTheCaseOfEveryAlphabet() throws Exception {
    fail("invoices", "No account for MÜLLER");
    fail("payouts", "No account for MOLLER: ошибка");
    page.navigate(ui.url() + "#failures");
    assertFinds("müller", "job/invoices");
    assertFinds("ОШИБКА", "job/payouts");
  }

  @Test
  void aFailedCommandNamesTheHostWhoseLogHasItsOutput() {
    endCommand("backup", "3", "FAILED");
    for (String view : List.of("attention", "jobs", "failures", "election?name=backup")) {
      page.navigate(ui.url() + "#" + view);
      page.reload();
      assertThat(page.locator("main"))
          .containsText(Pattern.compile("exit code 3.*output is in the log of db1/811"));
    }
  }

  @Test
  void copiedDoesNotStayOnAPausedPage() {
    endCommand("backup", "3", "FAILED");
    page.context().grantPermissions(List.of("clipboard-write"));
    page.clock().install();
    page.navigate(ui.url());
    Locator copy = item("exit code 3").locator("button");
    assertThat(copy).isVisible();
    page.getByText("Pause refresh").click();
    page.clock().pauseAt(System.currentTimeMillis() + 600_000);
    copy.click();
    assertThat(copy).hasText("Copied");
    page.clock().resume();
    assertThat(copy).hasText("Copy");
  }

  @Test
  void onAPhoneTheControlsAreHighEnoughForAFinger() {
    endCommand("backup", "3", "FAILED");
    page.setViewportSize(360, 700);
    page.navigate(ui.url() + "#election?name=backup");
    Assertions.assertThat(List.of(".command button", "main > a", "#pause"))
        .map(it -> page.locator(it).first().boundingBox().height)
        .allMatch(it -> it >= 44);
  }

  @Test
  void byDefaultOnlyThePrintedLinkOpensThePageAndNoCookieIsSet() {
    endCommand("backup", "3", "FAILED");
    Output output = new Output(System.out, System.err, false, true);
    try (Coordinator client = Coordinators.connect(uri, ClientConfig.of("test"));
        Dashboard dashboard = new Dashboard(client, Dashboard.Settings.of(uri), output);
        BrowserSite site =
            new BrowserOptions().serve(BrowserOptions.ANY_PORT, dashboard.pages(), Map.of())) {
      page.navigate(site.url());
      assertThat(item("exit code 3")).isVisible();
      Assertions.assertThat(page.context().cookies()).isEmpty();
      page.navigate(URI.create(site.url()).resolve("/data/attention").toString());
      assertThat(page.locator("body")).containsText("Open the link that");
    }
  }
}

package dev.incumbent.cli.ui;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import dev.incumbent.cli.Chromium;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.Main;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.hosts.Ports;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The page in Chromium, as it is used after an incident: to find what has failed. */
@Tag("browser")
@EnabledOnOs(OS.LINUX)
class DashboardFailuresTest {
  @RegisterExtension static final Chromium CHROMIUM = new Chromium();
  private static final Instant NIGHT = Instant.parse("2020-02-29T03:00:00Z");

  @TempDir Path directory;
  private final List<String> errors = new ArrayList<>();
  private String uri;
  private JobsApplication application;
  private RunningUi ui;
  private Page page;

  @BeforeEach
  void start() {
    uri = "jdbc:sqlite:" + directory.resolve("app.db");
    CommandLineRun.setUpStore(uri);
    application = new JobsApplication(uri, uri);
    ui = new RunningUi(uri, "200ms", "60s");
    page = CHROMIUM.newPage();
    page.onPageError(errors::add);
  }

  @AfterEach
  void stop() {
    page.close();
    ui.close();
    application.close();
    Assertions.assertThat(errors).isEmpty();
  }

  private void deploy(String job) {
    application.jobs.schedule(JobDefinition.onRequest(job), _ -> {});
  }

  /** Records hourly runs as the job's newest. Run 0 would be the one for {@link #NIGHT}. */
  private void record(String job, int first, int last, String state, String detail)
      throws SQLException {
    application.execute(
        """
        WITH RECURSIVE n(i) AS (SELECT %s UNION ALL SELECT i + 1 FROM n WHERE i < %s)
        INSERT INTO incumbent_job (run, job, scheduled_for, started_at, state, attempts, detail, runner)
        SELECT i, '%s', at, at, '%s', 1, '%s', 'replica' FROM (SELECT i, %s + i * 3600000 AS at FROM n)\
        """
            .formatted(first, last, job, state, detail.replace("'", "''"), NIGHT.toEpochMilli()));
    application.execute(
        "UPDATE incumbent_job SET last_run = %s, revision = revision + 1 WHERE run = 0 AND job = '%s'"
            .formatted(last, job));
  }

  /** Adds copies of a job and its runs, with a number after the name. */
  private void copy(String job, int copies) throws SQLException {
    String columns =
        "run, revision, schedule, closed, last_run, scheduled_for, started_at, state, attempts, detail, runner";
    application.execute(
        """
        WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < %s)
        INSERT INTO incumbent_job (job, %2$s)
        SELECT job || '-' || i, %2$s FROM incumbent_job, n WHERE job = '%3$s'\
        """
            .formatted(copies, columns, job));
  }

  private void runNightly(String script) {
    CommandLineRun.at(uri, "run", "nightly", "--force", "--at", "02:00", "--", "sh", "-c", script);
  }

  private String follow(Locator command) {
    String[] words = command.textContent().substring("incumbent ".length()).split(" ", -1);
    CommandLineRun run = CommandLineRun.at(uri, words);
    Assertions.assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out();
  }

  private Locator main() {
    return page.locator("main");
  }

  @Test
  void listsTheFailuresOfElectionsBesideThoseOfTheTable() throws Exception {
    deploy("invoices");
    record("invoices", 1, 1, "failed", "no luck");
    runNightly("exit 3");
    runNightly("true");
    CommandLineRun.at(uri, "run", "migrate", "--once", "--", "sh", "-c", "exit 4");
    page.navigate(ui.url() + "#failures");
    assertThat(page.locator(".run"))
        .containsText(new String[] {"exit code 4", "exit code 3", "no luck"});
    assertThat(page.locator(".reach")).containsText("the first run of every job");
    Assertions.assertThat(follow(page.locator(".run:has-text('nightly') code")))
        .contains("exit code 3");
  }

  @Test
  void withoutAJobTableAnElectionsFailureOutlivesItsHistoryAndTheGapIsMarked() {
    runNightly("exit 3");
    for (int run = 0; run < 18; run++) {
      runNightly("true");
    }
    page.navigate(ui.url());
    page.locator(".tabs").getByText("Failures").click();
    assertThat(page.locator(".run")).containsText(Pattern.compile("nightly.*exit code 3"));
    assertThat(page.locator(".reach")).containsText("lacks runs of nightly");
    page.locator(".run a").click();
    assertThat(page.locator("tbody tr:nth-last-child(2)")).containsText("no longer recorded");
    assertThat(page.locator("tbody tr").last()).containsText("Failed");
  }

  @Test
  void namesEachJobWhoseHistoryIsIncomplete() throws Exception {
    for (String job : List.of("export", "invoices", "whole")) {
      deploy(job);
    }
    record("export", 5, 6, "succeeded", "");
    record("invoices", 9, 12, "succeeded", "");
    record("whole", 1, 3, "succeeded", "");
    for (int run = 0; run < 17; run++) {
      runNightly("exit 3");
    }
    page.navigate(ui.url() + "#failures");
    assertThat(page.locator(".reach a"))
        .hasText(new String[] {"nightly", "job/invoices", "job/export"});
    page.locator(".reach a").nth(1).click();
    assertThat(page.locator(".runs tbody tr").last())
        .containsText("Runs 1 to 8 are no longer recorded");
  }

  @Test
  void twoThousandJobsFitASmallHeapAndASearchReachesBeyondTheLimit() throws Exception {
    deploy("rare");
    record("rare", 1, 1, "failed", "the needle");
    deploy("job");
    record("job", 1, 1, "succeeded", "");
    record("job", 2, 2, "failed", "hay");
    record("job", 3, 100, "succeeded", "an earlier error".repeat(30));
    application.jobs.unschedule("job");
    application.jobs.unschedule("rare");
    copy("job", 1_998);
    String address = "127.0.0.1:" + Ports.free();
    List<String> words = new ArrayList<>();
    words.addAll(List.of(System.getProperty("java.home") + "/bin/java", "-Xmx64m", "-cp"));
    words.addAll(List.of(System.getProperty("java.class.path"), Main.class.getName(), "ui"));
    words.addAll(List.of("--coordinator", uri, "--http", address));
    Process process =
        new ProcessBuilder(words)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("ui.log").toFile())
            .start();
    try {
      RunningUi.await("http://" + address, "<title>");
      page.navigate("http://" + address + "/#failures");
      assertThat(page.locator(".pager")).containsText("1,000 runs");
      assertThat(page.locator(".reach")).containsText("Search to find older ones");
      page.locator("#search").fill("needle");
      assertThat(page.locator(".run .name")).hasText(new String[] {"job/rare"});
      page.locator(".tabs").getByText("Jobs").click();
      assertThat(page.locator(".strip")).hasCount(50);
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  private void repeat(int hour) {
    int before = application.jobs.history("invoices", 100).size();
    application.jobs.runNow("invoices", NIGHT.plus(Duration.ofHours(hour)));
    Await.until(() ->
        application.jobs.history("invoices", 1).stream()
            .anyMatch(it -> it.number() > before && it.finishedAt().isPresent()));
  }

  @Test
  void missedInstantsStayMissedUntilEachHasSucceeded() throws Exception {
    deploy("invoices");
    application.execute(
        "UPDATE incumbent_job SET schedule = '0 * * * * Z', closed = '%1$d %1$d:%1$d'"
            .formatted(Instant.now().getEpochSecond()));
    String missed = "Missed every instant from 2020-02-29T04:00:00Z to 2020-02-29T09:00:00Z.";
    record("invoices", 1, 1, "missed", missed);
    repeat(1);
    page.navigate(ui.url() + "#failures");
    Locator advice = page.locator(".run .remedies");
    assertThat(advice).containsText(Pattern.compile("Only 1 of these .* still missed"));
    List.of(6, 6, 2, 3, 5).forEach(this::repeat);
    assertThat(advice).containsText("Only 5 of these");
    repeat(4);
    assertThat(advice).containsText("All 6 of these instants have succeeded");
  }

  private void failLongAgo(String state, String detail) throws SQLException {
    deploy("invoices");
    record("invoices", 1, 2, "succeeded", "");
    record("invoices", 3, 3, state, detail);
    record("invoices", 4, 60, "succeeded", "");
  }

  @Test
  void aJobsPageShowsAnOldFailureAfterAGap() throws Exception {
    failLongAgo("unknown", "long ago");
    page.navigate(ui.url() + "#election?name=job/invoices");
    assertThat(page.locator(".runs tbody tr:nth-child(n + 20)"))
        .containsText(
            new String[] {"Run 41", "Runs 4 to 40", "long ago", "Run 2 is not shown", "Run 1"});
  }

  @Test
  void theOfferedHistoryShowsAnOldFailureAlsoAfterFurtherRuns() throws Exception {
    String cancelled = "Cancelled by an operator.";
    failLongAgo("failed", cancelled);
    page.navigate(ui.url() + "#failures");
    assertThat(page.locator(".run")).containsText(cancelled);
    page.getByText("Pause refresh").click();
    record("invoices", 61, 130, "succeeded", "");
    Assertions.assertThat(follow(page.locator(".run code"))).endsWith(cancelled + "\n");
  }

  private void failManyJobs() throws SQLException {
    deploy("job");
    record("job", 1, 1, "failed", "down");
    copy("job", 119);
  }

  @ParameterizedTest
  @ValueSource(strings = {"failures", "jobs", "elections"})
  void nextOpensAPageAtItsStartAndBackReturnsToThePlace(String view) throws Exception {
    failManyJobs();
    page.navigate(ui.url() + "#" + view);
    Locator next = page.locator(".pager").getByText("Next");
    next.click();
    assertThat(page.locator(".pager")).containsText("page 2 of 3");
    assertThat(page.locator("h1")).isInViewport();
    assertThat(main()).isFocused();
    page.goBack();
    assertThat(page.locator(".pager")).containsText("page 1 of 3");
    assertThat(next).isInViewport();
  }

  @ParameterizedTest
  @ValueSource(strings = {"failures?", "jobs?show=failed&", "elections?show=attention&"})
  void theLinkBackKeepsTheSearchTheFilterAndThePage(String view) throws Exception {
    failManyJobs();
    String list = ui.url() + "#" + view + "q=job-&page=2";
    page.navigate(list);
    page.locator("main .name").first().click();
    page.getByText("←").click();
    assertThat(page).hasURL(list);
    assertThat(page.locator("#search")).hasValue("job-");
  }

  @ParameterizedTest
  @ValueSource(strings = {"failures", "attention", "election?name=job/invoices"})
  void copyKeepsTheFocusWhileTheJobRuns(String view) throws Exception {
    deploy("invoices");
    record("invoices", 1, 1, "failed", "first error");
    page.navigate(ui.url() + "#" + view);
    page.locator(".command:has-text('jobs run') button").press("Enter");
    application.jobs.unschedule("invoices");
    application.jobs.store().runNow("invoices");
    assertThat(main()).containsText("is requested");
    assertThat(page.locator(".concern button")).isFocused();
    Assertions.assertThat(page.evaluate("getSelection().toString()")).isEqualTo("");
  }

  @Test
  void aFailuresCommandStaysWhileTheJobRunsForAnotherInstant() throws Exception {
    deploy("invoices");
    application.jobs.unschedule("invoices");
    record("invoices", 1, 1, "failed", "first error");
    page.navigate(ui.url() + "#failures");
    Locator copy = page.locator(".command:has-text('jobs run') button");
    copy.press("Enter");
    record("invoices", 2, 2, "missed", "too late");
    record("invoices", 3, 3, "running", "");
    ui.awaitData("jobs", "\"result\":\"running\"");
    page.waitForResponse("**/data/*", () -> {}).finished();
    assertThat(page.locator(".run")).hasCount(2);
    assertThat(copy).isFocused();
  }

  @ParameterizedTest
  @ValueSource(strings = {"failures", "jobs", "elections"})
  void aSearchFindsAnErrorsTextButNoPassword(String view) throws Exception {
    deploy("invoices");
    deploy("payouts");
    record("invoices", 1, 1, "failed", "Disk 'a_b\\!' is 100% <b>full</b>; password=Sesame");
    record("payouts", 1, 1, "failed", "Disk 'axb' is 1000 full");
    runNightly("exit 3");
    page.navigate(ui.url() + "#" + view);
    Locator names = page.locator("main .name");
    for (String text : List.of("disk 'A_b\\!'", "100% <b>", "job/inv")) {
      page.locator("#search").fill("sesame");
      assertThat(page.locator(".empty")).containsText("No ");
      page.locator("#search").fill(text);
      assertThat(names).hasText(new String[] {"job/invoices"});
    }
    assertThat(page.locator("main b")).hasCount(0);
    page.locator("#search").fill("exit code 3");
    assertThat(names).hasText(new String[] {"nightly"});
  }

  @ParameterizedTest
  @ValueSource(strings = {"failures", "jobs"})
  void theAgeIsThatOfTheOldestData(String view) throws Exception {
    Path file = directory.resolve("jobs.db");
    try (JobsApplication other = new JobsApplication(uri, "jdbc:sqlite:" + file)) {
      other.failOnce("export", "no luck");
    }
    String url = "jdbc:sqlite:" + file + "?busy_timeout=120000";
    try (RunningUi slow = new RunningUi(uri, "200ms", "120s", "--url", url);
        var lock = DriverManager.getConnection(url);
        var statement = lock.createStatement()) {
      statement.execute("PRAGMA journal_mode = DELETE");
      page.navigate(slow.url() + "#" + view);
      assertThat(main()).containsText("no luck");
      statement.execute("BEGIN EXCLUSIVE");
      assertThat(page.locator(".connection")).hasText(Pattern.compile("Live([89]|\\d\\d) s ago"));
      statement.execute("ROLLBACK");
    }
  }

  private static Coordinator lead(String coordinator, String candidate, AtomicBoolean leads) {
    var timings = LeaseTimings.ofTtl(Duration.ofSeconds(10));
    Coordinator client =
        Coordinators.connect(coordinator, new ClientConfig(timings, candidate, Optional.empty()));
    client.campaign(
        CampaignConfig.of(new ElectionName("orders"), new CandidateName(candidate)).build(),
        leadership -> {
          leads.set(true);
          leadership.stopSignal().await();
        });
    return client;
  }

  @Test
  void aRestartedReplicaIsShownAsWaitingForTheOldLease() throws Exception {
    // In a copy of the database, the leader has died without releasing.
    Path copy = directory.resolve("crashed.db");
    AtomicBoolean leads = new AtomicBoolean();
    try (Coordinator _ = lead(uri, "anna", leads)) {
      Await.until(leads::get);
      application.execute("VACUUM INTO '" + copy + "'");
    }
    try (RunningUi crashed = new RunningUi("jdbc:sqlite:" + copy, "200ms", "60s")) {
      page.navigate(crashed.url());
      assertThat(main()).containsText("Start or reconnect a replica");
      try (Coordinator _ = lead("jdbc:sqlite:" + copy, "anna", leads)) {
        assertThat(main()).containsText("anna is waiting for the old lease");
        assertThat(main()).not().containsText("Start or reconnect a replica");
        assertThat(main()).containsText("No standby");
      }
    }
  }
}

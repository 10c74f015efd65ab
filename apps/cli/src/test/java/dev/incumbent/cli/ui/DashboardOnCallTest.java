package dev.incumbent.cli.ui;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.BoundingBox;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.incumbent.cli.Chromium;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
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

/** The page in Chromium, as it is used during an incident: while jobs fail and are repeated. */
@Tag("browser")
@EnabledOnOs(OS.LINUX)
class DashboardOnCallTest {
  @RegisterExtension static final Chromium CHROMIUM = new Chromium();
  private static final Instant NIGHT = Instant.parse("2020-02-29T03:00:00Z");

  @TempDir Path directory;
  private final List<String> errors = new ArrayList<>();
  private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();
  private final AtomicInteger proxyStatus = new AtomicInteger();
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
    mayEnd.complete(null);
    page.close();
    ui.close();
    application.close();
    Assertions.assertThat(errors).isEmpty();
  }

  /** Records a scheduled run in the night, some hours after its start, as the job's newest. */
  private void record(String job, int run, int hour, String state, String detail)
      throws SQLException {
    application.execute(
        ("INSERT INTO incumbent_job (run, job, scheduled_for, started_at, finished_at, state, attempts, detail, runner)"
                + " VALUES (%s, '%s', %3$s, %3$s, %3$s, '%4$s', 1, '%5$s', 'replica')")
            .formatted(run, job, NIGHT.plusSeconds(hour * 3600L).toEpochMilli(), state, detail));
    application.execute(
        "UPDATE incumbent_job SET last_run = %s, revision = revision + 1 WHERE run = 0 AND job = '%s'"
            .formatted(run, job));
  }

  /** Adds a job whose only run has failed. The first page orders these by their errors. */
  private void fail(String job) throws SQLException {
    application.jobs.schedule(JobDefinition.onRequest(job), _ -> mayEnd.get());
    record(job, 1, 0, "failed", job + " is down");
  }

  private Locator item(String text) {
    return page.locator(".concern").filter(new Locator.FilterOptions().setHasText(text));
  }

  private void follow(Locator item) {
    String command = item.locator("code").textContent() + " --wait 60s";
    String[] words = command.substring("incumbent ".length()).split(" ", -1);
    Assertions.assertThat(CommandLineRun.at(uri, words).exitCode()).isZero();
  }

  @Test
  void aJobWithAnActiveOrRequestedRunIsOfferedOnlyItsHistory() throws Exception {
    fail("invoices");
    page.navigate(ui.url());
    follow(item("jobs run invoices"));
    assertThat(item("invoices")).containsText("A run is active");
    assertThat(page.locator("main")).not().containsText("jobs run");

    fail("payouts");
    application.jobs.unschedule("payouts");
    application.jobs.store().runNow("payouts", NIGHT);
    assertThat(item("payouts")).containsText("A run is requested");
    assertThat(page.locator("main")).not().containsText("jobs run");

    page.locator(".tabs").getByText("Failures").click();
    assertThat(item("invoices")).containsText("A run of this job is active");
    assertThat(item("payouts")).containsText("A run of this job is requested");
    assertThat(page.locator("main")).not().containsText("jobs run");
  }

  @Test
  void aFailureStaysListedAfterASuccessAndIsOfferedUntilItsInstantSucceeds() throws Exception {
    mayEnd.complete(null);
    application.failOnce("export", "by request");
    application.jobs.schedule(JobDefinition.onRequest("invoices"), _ -> {});
    record("invoices", 7, 0, "failed", "<img src=x> password=Sesame");
    record("invoices", 8, 1, "unknown", "no result");
    record("invoices", 9, 2, "missed", "too late");
    record("invoices", 10, 3, "failed", "Cancelled by an operator.");
    record("invoices", 11, 4, "succeeded", "");
    page.setViewportSize(360, 700);
    page.navigate(ui.url());
    page.getByText("See the recent failures").click();
    assertThat(page.locator(".run .badge"))
        .hasText(new String[] {"Failed", "Cancelled", "Missed", "Unknown", "Failed"});
    Locator offered = page.locator("code:has-text('jobs run')");
    String failed = "incumbent jobs run invoices --for " + NIGHT;
    String unknown = "incumbent jobs run invoices --for " + NIGHT.plusSeconds(3_600);
    assertThat(offered).hasText(new String[] {unknown, failed});
    assertThat(item("no result")).containsText("Check its effects");
    assertThat(page.locator(".reach"))
        .containsText(Pattern.compile("since Feb 2[89].* of job/invoices"));
    assertThat(page.locator("main")).not().containsText("Sesame");
    assertThat(page.locator("main img")).hasCount(0);
    Assertions.assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(360);

    follow(item("<img src=x>"));
    assertThat(item("<img src=x>")).containsText("This instant succeeded in run 12");
    assertThat(offered).hasText(unknown);
    page.locator("#search").fill("export");
    assertThat(page.locator(".run")).hasCount(1);
    assertThat(page.locator(".reach")).containsText("the first run of every job");
  }

  @Test
  void jobsAreFilteredByState() throws Exception {
    fail("broken");
    for (String name : List.of("busy", "idle", "resting")) {
      application.jobs.schedule(JobDefinition.onRequest(name), _ -> mayEnd.get());
    }
    application.deployAndMiss("late");
    application.jobs.runNow("busy");
    application.jobs.pause("resting");
    page.navigate(ui.url() + "#jobs");
    assertThat(page.locator("tbody tr")).hasCount(5);
    Map.of("Failed", "broken", "Running", "busy", "Paused", "resting", "Overdue", "late")
        .forEach((state, job) -> {
          page.locator(".chips").getByText(state).click();
          assertThat(page.locator("tbody .name")).hasText(new String[] {"job/" + job});
          assertThat(page.locator(".chips [aria-current]")).hasText(state + "1");
        });
  }

  private void assertSelected(Locator item) {
    assertThat(item.locator("button")).isFocused();
    Assertions.assertThat(page.evaluate("getSelection().toString()"))
        .isEqualTo(item.locator("code").textContent());
  }

  @Test
  void theCommandUnderThePointerStaysThereWithItsSelectionAndFocus() throws Exception {
    fail("payouts");
    fail("refunds");
    page.navigate(ui.url());
    assertThat(page.locator(".concern")).hasCount(2);
    Locator copy = item("payouts").locator("button");
    copy.click();
    BoundingBox before = copy.boundingBox();
    fail("invoices");
    assertThat(page.locator(".concern").first()).containsText("invoices");
    assertSelected(item("payouts"));
    Assertions.assertThat(copy.boundingBox().y).isCloseTo(before.y, Assertions.within(1.0));

    record("invoices", 2, 1, "succeeded", "");
    assertThat(item("invoices")).hasCount(0);
    Assertions.assertThat(copy.boundingBox().y).isCloseTo(before.y, Assertions.within(1.0));

    double next = item("refunds").boundingBox().y;
    record("payouts", 2, 1, "succeeded", "");
    assertThat(item("payouts")).hasCount(0);
    Assertions.assertThat(item("refunds").boundingBox().y).isCloseTo(next, Assertions.within(1.0));
    page.mouse().move(0, 0);
    assertThat(page.locator(".gap")).hasCount(0);
  }

  @Test
  void thePlaceStaysWithItsItemAfterARefreshAndAfterBack() throws Exception {
    for (char letter = 'c'; letter <= 'z'; letter++) {
      fail("job-" + letter);
    }
    page.navigate(ui.url());
    assertThat(page.locator(".concern")).hasCount(24);
    Locator item = item("job-p");
    item.locator("button").press("Enter");
    double top = item.boundingBox().y;
    fail("job-b");
    assertThat(page.locator(".concern")).hasCount(25);
    Assertions.assertThat(item.boundingBox().y).isCloseTo(top, Assertions.within(1.0));
    assertSelected(item);

    item.locator("a").press("Enter");
    assertThat(page.locator("h1")).hasText("job/job-p");
    fail("job-a");
    assertThat(page.locator(".tabs .badge")).hasText("26");
    page.goBack();
    assertThat(item.locator("a")).isFocused();
    Assertions.assertThat(item.boundingBox().y).isCloseTo(top, Assertions.within(1.0));

    item.locator("button").press("Enter");
    page.evaluate("location.hash = '#jobs'");
    assertThat(page.locator("h1")).hasText("Jobs");
    page.goBack();
    assertSelected(item);
  }

  @Test
  void aPausedPageKeepsItsDataAndShowsItsAge() throws Exception {
    fail("payouts");
    page.navigate(ui.url());
    assertThat(page.locator(".concern")).hasCount(1);
    page.getByText("Pause refresh").click();
    fail("invoices");
    ui.awaitData("attention", "invoices is down");
    assertThat(page.locator(".connection")).hasText(Pattern.compile("Paused([4-9]|\\d\\d) s ago"));
    assertThat(page).hasTitle(Pattern.compile("^Paused"));
    assertThat(page.locator(".concern")).hasCount(1);
    page.getByText("Resume refresh").click();
    assertThat(page.locator(".concern")).hasCount(2);
  }

  /** Playwright keeps every page visible. Returns the header's state right after the change. */
  private Object setHidden(boolean hidden) {
    return page.evaluate(
        """
        value => {
          Object.defineProperty(document, 'hidden', {value, configurable: true});
          document.dispatchEvent(new Event('visibilitychange'));
          return document.querySelector('.connection').textContent;
        }\
        """,
        hidden);
  }

  @Test
  void aHiddenTabPollsSlowlyAndShowsTheTrueAgeOnReturn() throws Exception {
    page.clock().install();
    page.navigate(ui.url());
    assertThat(page.locator(".connection")).containsText("Live");
    page.waitForResponse("**/data/*", () -> setHidden(true)).finished();
    fail("payouts");
    ui.awaitData("attention", "payouts is down");
    Await.until(() -> {
      page.clock().fastForward(4_000);
      return page.title().startsWith("(1)");
    });
    page.clock().fastForward(15_000);
    Assertions.assertThat((String) setHidden(false)).matches("Reading[1-5]\\d s ago");
    assertThat(page.locator(".connection")).containsText("Live");
  }

  @Test
  void aProxysAnswerIsNamedAndAnAddressWithAPasswordWorks() throws Exception {
    fail("payouts");
    HttpServer proxy =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    proxy.createContext("/", this::forward);
    proxy.start();
    try {
      page.navigate("http://anna:secret@127.0.0.1:" + proxy.getAddress().getPort() + "/#jobs");
      assertThat(page.locator("tbody")).containsText("payouts");
      page.locator("#search").fill("other");
      assertThat(page.locator("main")).containsText("No jobs");
      Map.of(
              302, "a redirect.*Reload",
              403, "HTTP status 403.*Reload",
              200, "another page.*Reload",
              502, "HTTP status 502.*still running")
          .forEach((status, text) -> {
            proxyStatus.set(status);
            assertThat(page.locator(".banner")).containsText(Pattern.compile(text));
          });
      proxyStatus.set(0);
      assertThat(page.locator(".banner")).hasCount(0);
    } finally {
      proxy.stop(0);
    }
  }

  /** A reverse proxy with basic authentication, which answers with any {@link #proxyStatus}. */
  private void forward(HttpExchange exchange) throws IOException {
    try (exchange) {
      int status = proxyStatus.get();
      if (!exchange.getRequestHeaders().containsKey("Authorization")) {
        exchange.getResponseHeaders().set("WWW-Authenticate", "Basic realm=\"test\"");
        exchange.sendResponseHeaders(401, -1);
      } else if (status != 0) {
        exchange.getResponseHeaders().set("Location", "/login");
        exchange.sendResponseHeaders(status, -1);
      } else {
        URLConnection origin =
            URI.create(ui.url()).resolve(exchange.getRequestURI()).toURL().openConnection();
        exchange.getResponseHeaders().set("Content-Type", origin.getContentType());
        exchange.sendResponseHeaders(200, 0);
        try (var body = origin.getInputStream()) {
          body.transferTo(exchange.getResponseBody());
        }
      }
    }
  }
}

package dev.incumbent.cli.ui;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.incumbent.cli.Chromium;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.hosts.Ports;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

/** The page in Chromium, served by {@code incumbent ui} for a real node. */
@Tag("browser")
@EnabledOnOs(OS.LINUX)
class DashboardBrowserTest {
  @RegisterExtension static final Chromium CHROMIUM = new Chromium();

  @TempDir Path directory;
  private final List<Integer> ports = Ports.free(2);
  private final List<String> errors = new ArrayList<>();
  private Node node;
  private Coordinator client;
  private RunningUi ui;
  private Page page;

  @BeforeEach
  void start() throws Exception {
    startNode();
    client = connect();
    ui = new RunningUi(node.uri(), "200ms", "5s");
    page = CHROMIUM.newPage();
    page.onPageError(errors::add);
    page.onDialog(dialog -> errors.add("dialog " + dialog.message()));
    page.onConsoleMessage(message -> {
      if (message.text().contains("Content Security Policy")) {
        errors.add(message.text());
      }
    });
  }

  private void startNode() throws Exception {
    node =
        Node.start(
            NodeConfig.of("127.0.0.1:" + ports.get(0), directory.resolve("node"))
                .raftPort(ports.get(1))
                .bootstrap(true)
                .build());
    Assertions.assertThat(node.awaitReady(Duration.ofSeconds(60))).isTrue();
  }

  private Coordinator connect() {
    return Coordinators.connect(
        node.uri(),
        new ClientConfig(LeaseTimings.ofTtl(Duration.ofSeconds(60)), "test", Optional.empty()));
  }

  @AfterEach
  void stop() {
    page.close();
    ui.close();
    client.close();
    node.close();
    Assertions.assertThat(errors).isEmpty();
  }

  private Candidacy campaign(String election, String candidate, String metadata) {
    return client.campaign(
        CampaignConfig.of(new ElectionName(election), new CandidateName(candidate))
            .metadata(Bytes.utf8(metadata))
            .build(),
        leadership -> leadership.stopSignal().await());
  }

  private Locator main() {
    return page.locator("main");
  }

  @Test
  void showsMarkupInNamesAndMetadataAsText() {
    String name = "<script>alert(1)</script> &#?%+";
    String candidate = "<img src=x onerror=alert(2)>";
    campaign(name, candidate, "<b>bold</b>");
    page.navigate(ui.url());
    assertThat(page.locator(".concern")).containsText(candidate);
    page.locator(".concern a").click();
    assertThat(page.locator("h1")).hasText(name);
    assertThat(main()).containsText("<b>bold</b>");
    assertThat(page.locator("main :is(script, img, b)")).hasCount(0);
    page.locator(".tabs").getByText("Elections").click();
    assertThat(page.locator("tbody tr")).containsText(name);
    assertThat(page.locator("main :is(script, img, b)")).hasCount(0);
  }

  @Test
  void aSuggestedCommandPassesThroughAShellAndFixesTheProblem() throws Exception {
    String name = "-it's $(echo a) `echo b` \"c\"; \\ *";
    campaign(name, "anna", "");
    campaign(name, "bert", "");
    page.navigate(ui.url());
    assertThat(main()).containsText("Nothing needs attention");
    Assertions.assertThat(CommandLineRun.at(node.uri(), "pause", "--", name).exitCode()).isZero();
    String command = page.locator(".command code:has-text('resume')").textContent();
    Process shell =
        new ProcessBuilder("sh", "-c", "incumbent() { printf '%s\\n' \"$@\"; }; " + command)
            .start();
    String[] words =
        new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
            .lines()
            .toArray(String[]::new);
    Assertions.assertThat(words).containsExactly("resume", "--", name);
    Assertions.assertThat(CommandLineRun.at(node.uri(), words).exitCode()).isZero();
    assertThat(main()).containsText("Nothing needs attention");
  }

  @Test
  void aFailoverAppearsWithoutAReloadAndKeepsTheFocus() {
    Candidacy anna = campaign("orders", "anna", "");
    page.navigate(ui.url() + "#election?name=orders");
    Locator leader = page.locator(".tile .value").first();
    assertThat(leader).hasText("anna");
    Locator back = page.locator("main > a");
    back.focus();
    campaign("orders", "bert", "");
    assertThat(main()).containsText("next: bert");
    anna.close();
    assertThat(leader).hasText("bert");
    assertThat(page.locator(".events li"))
        .containsText(
            new Pattern[] {Pattern.compile("bert.*Leading"), Pattern.compile("anna.*Resigned")});
    assertThat(page.locator(".card:has(h2:text-is('Fences')) li").first())
        .containsText(Pattern.compile("bert.*Has claimed its fences"));
    assertThat(back).isFocused();
  }

  @Test
  void aLostCoordinatorLeavesTheLastDataWithItsAgeUntilItReturns() throws Exception {
    Candidacy anna = campaign("orders", "anna", "");
    page.navigate(ui.url() + "#elections");
    assertThat(main()).containsText("anna");
    anna.close();
    assertThat(main()).containsText("No leader");
    node.close();
    Locator banner = page.locator(".banner");
    assertThat(banner)
        .containsText(
            Pattern.compile("coordinator cannot be read.* are ([3-9]\\.\\d|\\d\\d) s old"));
    assertThat(page.locator("main.outdated")).containsText("orders");
    startNode();
    assertThat(page.locator(".connection")).containsText("Live");
    assertThat(banner).hasCount(0);
    ui.close();
    assertThat(banner).containsText(Pattern.compile("server does not answer.* old"));
  }

  @Test
  void aDashboardStartedWithoutAQuorumListsTheProblemsOfTheNodes() throws Exception {
    List<Integer> free = Ports.free(6);
    List<String> peers = free.stream().limit(3).map(port -> "127.0.0.1:" + port).toList();
    try (Node survivor = member(peers, 0, free.get(3))) {
      try (Node second = member(peers, 1, free.get(4));
          Node third = member(peers, 2, free.get(5))) {
        for (Node member : List.of(survivor, second, third)) {
          Assertions.assertThat(member.awaitReady(Duration.ofSeconds(60))).isTrue();
        }
      }
      try (RunningUi late =
          new RunningUi("incumbent://" + String.join(",", peers), "200ms", "2s")) {
        page.navigate(late.url());
        assertThat(main()).containsText("No quorum");
        assertThat(main()).containsText("member replace " + peers.get(1));
        assertThat(main()).containsText("No data yet");
      }
    }
  }

  private Node member(List<String> peers, int index, int raftPort) throws Exception {
    return Node.start(
        NodeConfig.of(peers.get(index), directory.resolve("member" + index))
            .peers(peers)
            .raftPort(raftPort)
            .bootstrap(true)
            .build());
  }

  @Test
  void aJobThatIsStillDueHasNoNextRunInThePast() {
    CommandLineRun.at(node.uri(), "run", "report", "--every", "1h", "--", "false");
    page.navigate(ui.url() + "#election?name=report");
    assertThat(main()).containsText("Schedule: every 1h. Due since ");
    assertThat(page.locator(".tabs [aria-current]")).hasText("Jobs");
    CommandLineRun.at(node.uri(), "run", "report", "--force", "--every", "1h", "--", "true");
    assertThat(main()).containsText("Schedule: every 1h. Next due: ");
    assertThat(page.locator(".concern")).hasCount(0);
    assertThat(main()).not().containsText("No candidate is campaigning");
  }

  @Test
  void theJobsPageShowsEachRunAndTheError() {
    for (String command : List.of("true", "true", "exit 7")) {
      CommandLineRun.at(
          node.uri(), "run", "report", "--force", "--every", "1h", "--", "sh", "-c", command);
    }
    page.navigate(ui.url() + "#jobs");
    assertThat(page.locator("tbody tr"))
        .containsText(Pattern.compile("report.*every 1h.*Failed.*in \\d+ min.*exit code 7"));
    assertThat(page.locator(".strip i")).hasClass(new String[] {"good", "good", "bad"});
    page.locator("#search").fill("other");
    assertThat(main()).containsText("No jobs");
  }

  @Test
  void aServiceThatKeepsExitingIsFlappingWithItsExitCodesOnTheTimeline() {
    for (int code = 1; code <= 3; code++) {
      CommandLineRun.at(node.uri(), "run", "worker", "--", "sh", "-c", "exit " + code);
    }
    campaign("worker", "anna", "");
    campaign("worker", "bert", "");
    page.navigate(ui.url() + "#election?name=worker");
    assertThat(page.locator(".title")).containsText("Flapping");
    assertThat(page.locator(".events .badge"))
        .hasText(new String[] {"Leading", "Exited with 3", "Exited with 2", "Exited with 1"});
  }

  @Test
  void aDatabaseJobIsUnknownWithoutItsDatabaseAndOtherwiseShowsItsRuns() throws Exception {
    Path file = directory.resolve("app.db");
    String url = "jdbc:sqlite:" + file;
    page.navigate(ui.url());
    assertThat(main()).containsText("Jobs in an application’s database are not checked");
    try (JobsApplication application = new JobsApplication(node.uri(), url)) {
      application.failOnce("export", "<img src=x onerror=alert(1)>");
      application.deployAndMiss("invoices");
    }
    assertThat(page.locator(".concern")).containsText("A failed or overdue run would not appear");
    assertThat(main()).not().containsText("Nothing needs attention");

    try (RunningUi withJobs = new RunningUi(node.uri(), "200ms", "30s", "--url", url)) {
      page.navigate(withJobs.url());
      assertThat(page.locator(".concern"))
          .containsText(
              new Pattern[] {
                Pattern.compile("Overdue.*invoices.*Due since \\w{3} \\d+, [\\d:]{8} [A-Z]{3}"),
                Pattern.compile("Failed.*export.*<img.*jobs run export --for \\S+Z --url")
              });
      page.setViewportSize(360, 700);
      page.locator(".tabs").getByText("Jobs").click();
      assertThat(page.locator(".error")).containsText("<img src=x");
      assertThat(page.locator("main img")).hasCount(0);
      Assertions.assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(360);
      page.locator("a:text-is('job/export')").click();
      assertThat(page.locator(".runs tbody tr")).containsText("<img src=x");
      assertThat(page.locator("main img")).hasCount(0);
      Assertions.assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(360);

      Path moved = Files.move(file, directory.resolve("moved.db"));
      assertThat(page.locator(".banner")).containsText("The job database cannot be read");
      assertThat(page.locator(".connection")).containsText("Live");
      Files.move(moved, file);
      assertThat(page.locator(".banner")).hasCount(0);
    }
  }

  @Test
  void aStuckLockIsAWarningWithUnknownTimeouts() {
    campaign("orders/lock/7", "anna#lock", "[job lock=1 key=3c696d673e]");
    campaign("orders/lock/7", "bert#lock", "[job lock=1 key=3432]");
    page.navigate(ui.url());
    assertThat(page.locator(".concern")).containsText("incumbent revoke orders/lock/7 --token");
    assertThat(page.locator(".concern")).containsText("has held key '<img>'");
    page.locator("a:text-is('orders/lock/*')").click();
    assertThat(page.locator(".title .badge.warn")).hasText("Long hold");
    assertThat(page.locator(".tile.warn")).containsText("Oldest hold");
    assertThat(page.locator(".tile:has-text('timeouts') .value")).hasText("Unknown");
    page.locator("td a:text-is('orders/lock/7')").click();
    assertThat(page.locator(".key")).hasText("Held for key <img>");
    assertThat(page.locator("main img")).hasCount(0);
  }

  @Test
  void aFreeLockIsIdleAndNotVacant() {
    campaign("orders", "anna", "");
    campaign("orders", "bert", "");
    Assertions.assertThat(
            CommandLineRun.at(node.uri(), "run", "migrate", "--once", "--", "true").exitCode())
        .isZero();
    page.navigate(ui.url());
    assertThat(main()).containsText("1 with a leader, 1 idle");
    assertThat(main()).containsText("Each election has a leader or is idle");
    page.navigate(ui.url() + "#election?name=migrate");
    assertThat(page.locator(".tile").first()).containsText("idle");
  }

  @Test
  void promisesReplacementOnSuspicionOnlyIfTheCoordinatorSuspects() {
    leadWithAFence(client);
    page.navigate(ui.url() + "#election?name=fenced");
    assertThat(main()).containsText("as soon as it is suspected");
    Assertions.assertThat(CommandLineRun.at(node.uri(), "show", "fenced").err()).isEmpty();

    String uri = "jdbc:sqlite:" + directory.resolve("elections.db");
    try (Coordinator store = Coordinators.connect(uri, ClientConfig.of("test"))) {
      leadWithAFence(store);
      try (RunningUi ofStore = new RunningUi(uri, "200ms", "30s")) {
        page.navigate(ofStore.url() + "#election?name=fenced");
        assertThat(main()).containsText("If it fails, it is replaced after its lease ends");
        assertThat(main()).not().containsText("suspected");
      }
      CommandLineRun show = CommandLineRun.at(uri, "show", "fenced");
      Assertions.assertThat(show.out()).contains("on-suspicion");
      Assertions.assertThat(show.err()).contains("after its lease ends");
      Assertions.assertThat(CommandLineRun.at(uri, "show", "fenced", "--json").err()).isEmpty();
    }
  }

  private static void leadWithAFence(Coordinator coordinator) {
    Fence fence =
        new Fence() {
          @Override
          public String name() {
            return "ledger";
          }

          @Override
          public void claim(Claim claim) {}
        };
    AtomicBoolean leads = new AtomicBoolean();
    coordinator.campaign(
        CampaignConfig.of(new ElectionName("fenced"), new CandidateName("anna"))
            .fencedBy(fence)
            .revocation(Revocation.ON_SUSPICION)
            .build(),
        leadership -> {
          leads.set(true);
          leadership.stopSignal().await();
        });
    Await.until(leads::get);
  }

  @Test
  void theKeyboardFindsAShardAndOpensItsMap() {
    for (int shard = 0; shard < 60; shard++) {
      campaign("mail/shard/" + shard, shard % 2 == 0 ? "anna" : "bert", "");
    }
    campaign("orders", "anna", "");
    page.navigate(ui.url());
    assertThat(main()).containsText("61 with a leader");
    page.keyboard().press("/");
    assertThat(page.locator("#search")).isFocused();
    assertThat(page.locator("tbody tr")).hasCount(2);
    page.keyboard().type("shard/59");
    assertThat(page.locator("tbody tr")).hasCount(1);
    assertThat(page.locator("tbody tr"))
        .containsText(Pattern.compile("mail.*anna 30 shards.*bert 30"));
    for (int filtersAndRow = 0; filtersAndRow < 6; filtersAndRow++) {
      page.keyboard().press("Tab");
    }
    page.keyboard().press("Enter");
    assertThat(page.locator(".shards a")).hasCount(60);
    page.getByLabel("Shard 59:").click();
    assertThat(page.locator(".shards [aria-current]")).hasAttribute("title", "Shard 59: bert");
  }

  @Test
  void everyViewFitsAPhoneAndFollowsTheTheme() {
    String name = "x".repeat(255);
    campaign(name, name, name);
    page.setViewportSize(360, 700);
    Map.of(
            "",
            name,
            "elections",
            name,
            "election?name=" + name,
            "Timeline",
            "nodes",
            "1 of 1 answering")
        .forEach((view, text) -> {
          page.navigate(ui.url() + "#" + view);
          page.reload();
          assertThat(main()).containsText(text);
          Assertions.assertThat(page.evaluate("document.documentElement.scrollWidth"))
              .as(view)
              .isEqualTo(360);
        });
    page.navigate(ui.url() + "#nodes");
    assertThat(page.locator("tbody").getByText("no TLS")).isVisible();
    assertThat(page.locator("body")).hasCSS("background-color", "rgb(245, 246, 249)");
    page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(ColorScheme.DARK));
    assertThat(page.locator("body")).hasCSS("background-color", "rgb(15, 18, 24)");
  }
}

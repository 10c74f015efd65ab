package dev.incumbent.lab.report;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.incumbent.cli.Chromium;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The report in Chromium, opened as a file. */
@Tag("browser")
class LabReportBrowserTest {
  @RegisterExtension static final Chromium CHROMIUM = new Chromium();
  private static String url;

  private final List<String> problems = new ArrayList<>();
  private Page page;

  @BeforeAll
  static void writeReport(@TempDir Path directory) throws IOException {
    Path report = Files.writeString(directory.resolve("lab.html"), new LabReport(1).html());
    url = report.toUri().toString();
  }

  @BeforeEach
  void open() {
    page = CHROMIUM.newPage();
    page.onPageError(problems::add);
    page.onRequest(request -> {
      if (!request.url().startsWith(url)) {
        problems.add("loads " + request.url());
      }
    });
    page.navigate(url);
  }

  @AfterEach
  void loadsNothingElseAndThrowsNothing() {
    page.close();
    Assertions.assertThat(problems).isEmpty();
  }

  @Test
  void marksModelsAndProductionCode() {
    assertThat(page.locator(".matrix tbody th:has-text('model')")).hasCount(12);
    assertThat(page.locator(".matrix tbody th:has-text('production code')")).hasCount(3);
    assertThat(page.locator("dialog[open]")).hasCount(0);
  }

  @Test
  void opensWithThreeConclusionsThatLinkToTheirRuns() {
    assertThat(page.locator(".conclusions h2"))
        .containsText(new String[] {"7 of 7 algorithms", "two leaders", "2 of 3 algorithms"});
    assertThat(page.locator(".conclusions h2").first()).isInViewport();
    assertThat(page.locator(".matrix")).not().isInViewport();

    List<String> shown = List.of("accepted 1 stale write", "Two nodes led", "split the vote");
    for (int i = 0; i < shown.size(); i++) {
      Locator link = page.locator(".conclusions > li").nth(i).locator("a").first();
      link.click();
      assertThat(page.locator("dialog[open] .explanation")).containsText(shown.get(i));
      page.keyboard().press("Escape");
      assertThat(link).isFocused();
      assertThat(link).isInViewport();
    }
  }

  @Test
  void drawsEveryRoundOfASplitVote() {
    page.locator("[data-opens=raft-split-vote]").click();

    Locator timeline = page.locator("dialog[open] svg[role=img]");
    Locator secondTerm = timeline.locator("text:visible:text-is('term 2')");
    assertThat(secondTerm).hasCount(4);
    int attempts = timeline.locator("rect.candidate").count() - 1;
    Assertions.assertThat(attempts).isGreaterThanOrEqualTo(16);
    assertThat(timeline.locator("text.denied:has-text('×3')")).hasCount(attempts);
    // Only the first election has votes for another node.
    assertThat(timeline.locator("line.vote")).hasCount(4);
    assertThat(timeline.locator("circle.vote")).hasCount(5 + attempts);
    Locator row = page.locator("dialog[open] .votes tbody tr").first();
    assertThat(row.locator(".yes")).hasCount(1);
    assertThat(row.locator(".no:has-text('already voted')")).hasCount(3);
    assertThat(row).containsText("no majority");

    page.setViewportSize(375, 800);

    assertThat(secondTerm).hasCount(0);
    assertThat(timeline.locator("text:visible:text-is('2')")).hasCount(4);
  }

  @Test
  void listsTheCausesOfAFailover() {
    page.locator("[data-opens=incumbent-fenced-pause]").click();

    assertThat(page.locator("dialog[open] .steps li"))
        .containsText(
            new String[] {
              "was paused", "because its lease had expired", "was elected", "rejected a write"
            });
  }

  @Test
  void aCellOpensItsTimeline() {
    Locator cell = page.locator("[data-opens=raft-pause]");
    assertThat(cell).containsText("Stale write accepted");

    cell.click();

    Locator dialog = page.locator("dialog[open]");
    assertThat(dialog.locator(".explanation")).containsText("accepted 1 stale write");
    assertThat(dialog.locator("svg[role=img] text"))
        .containsText(new String[] {"n1", "n2", "n3", "n4", "n5", "store"});
    assertThat(dialog.locator("path.stale")).hasCount(1);
    assertThat(page).hasURL(url + "#raft-pause");
    dialog.getByText("Close").click();
    assertThat(page).hasURL(url);
  }

  @Test
  void aClickOutsideClosesTheTimeline() {
    Locator cell = page.locator("[data-opens=redlock-late-claim]");
    assertThat(cell).containsText("Current leader locked out");
    cell.click();
    assertThat(page.locator("dialog[open]")).hasCount(1);

    page.mouse().click(2, 2);

    assertThat(page.locator("dialog[open]")).hasCount(0);
  }

  @Test
  void worksWithTheKeyboardAlone() {
    page.keyboard().press("Tab");
    page.keyboard().press("Enter");
    assertThat(page.locator("#runs")).isInViewport();
    page.keyboard().press("Tab");
    page.keyboard().press("Tab");
    page.keyboard().press("Enter");
    assertThat(page.locator("#bully-partition")).isVisible();

    page.keyboard().press("Escape");

    assertThat(page.locator("#bully-partition")).isHidden();
    assertThat(page.locator("[data-opens=bully-partition]")).isFocused();
  }

  @Test
  void aLinkOpensATimeline() {
    page.navigate(url + "#incumbent-fenced-pause");
    page.reload();
    assertThat(page.locator("dialog[open] path.rejected")).hasCount(1);
    assertThat(page.locator("dialog[open] path.stale")).hasCount(0);

    page.navigate(url + "#quorum-3");
    assertThat(page.locator("dialog[open] path.stale")).hasCount(3);
  }

  @ParameterizedTest
  @ValueSource(ints = {320, 375, 800, 1280, 1400})
  void nothingOverflows(int width) {
    page.setViewportSize(width, 800);

    for (String run : List.of("quorum-3", "paxos-split-vote", "zab-partition")) {
      page.locator("[data-opens=" + run + "]").click();
      assertNothingOverflows();
      page.keyboard().press("Escape");
    }
  }

  private void assertNothingOverflows() {
    Object overflowing =
        page.evaluate(
            """
            [...document.querySelectorAll("html, dialog[open], [data-opens] span")]
              .filter(it => it.scrollWidth > it.clientWidth).map(it => it.tagName)
            """);
    Assertions.assertThat(overflowing).isEqualTo(List.of());
  }

  @Test
  void followsTheColorScheme() {
    assertThat(page.locator("body")).hasCSS("background-color", "rgb(255, 255, 255)");

    page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(ColorScheme.DARK));

    assertThat(page.locator("body")).hasCSS("background-color", "rgb(13, 17, 23)");
    assertThat(page.locator("svg text").first()).hasCSS("fill", "rgb(230, 237, 243)");
  }
}

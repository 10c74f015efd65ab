package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TourRulesTest {
  @Test
  void eachFileOfTheTourExistsAndNoWayIsLong() {
    TreeSet<String> files = new TreeSet<>(ProjectFiles.list());
    assertThat(TourRules.faults(ProjectFiles.read(TourRules.PAGE), files::contains)).isEmpty();
  }

  @Test
  void noPageHasALongLine() {
    List<String> pages = ProjectFiles.list().stream().filter(TourRules::isPage).toList();
    assertThat(pages).contains("README.md", TourRules.PAGE, "docs/guides/database-fence.md");
    assertThat(pages).flatMap(page -> TourRules.longLines(page, ProjectFiles.read(page))).isEmpty();
  }

  @Test
  void letsATourWithinItsBoundsPass() {
    assertThat(TourRules.faults(tour(15), _ -> true)).isEmpty();
  }

  @Test
  void detectsAMissingFile() {
    assertThat(TourRules.faults(tour(2), file -> !file.equals("core/T1.java")))
        .containsExactly("docs/internals/tour.md names core/T1.java, which does not exist");
  }

  @Test
  void detectsAPathWithOneFileTooMany() {
    assertThat(TourRules.faults(tour(16), _ -> true))
        .containsExactly("'A fenced transaction' has 16 files: allowed 15");
  }

  @Test
  void detectsAPathThatIsMissingOrRepeatsAFile() {
    String renamed = tour(1).replace("## The built-in cluster", "## Renewals");
    assertThat(TourRules.faults(renamed, _ -> true))
        .containsExactly("'The built-in cluster' names no file");
    assertThat(TourRules.faults(tour(2).replace("T1", "T0"), _ -> true))
        .contains("'The built-in cluster' names core/T0.java twice");
  }

  @Test
  void detectsALineThatIsOneCharacterTooLong() {
    String line = "ä".repeat(TourRules.MAX_LINE);
    assertThat(TourRules.longLines("docs/a.md", "first\n" + line + "\n")).isEmpty();
    assertThat(TourRules.longLines("docs/a.md", "first\n" + line + "ä\n"))
        .containsExactly("docs/a.md:2 characters: 121, allowed 120");
  }

  @Test
  void countsInATableOnlyWhatCanBeCut() {
    String code = "a ".repeat(60);
    assertThat(TourRules.longLines("docs/a.md", "| see `" + code + "` | b |\n")).isEmpty();
    assertThat(TourRules.longLines("docs/a.md", "| [a](" + "b".repeat(120) + ") | b |\n"))
        .isEmpty();
    assertThat(TourRules.longLines("docs/a.md", "| " + code + " | b |\n")).hasSize(1);
  }

  /** Every way with so many files. */
  private static String tour(int files) {
    String stops =
        IntStream.range(0, files)
            .mapToObj(
                i -> (i + 1) + ". [T" + i + "](../../core/T" + i + ".java)\\\n   What it does.\n")
            .collect(Collectors.joining());
    return TourRules.WAYS.keySet().stream()
        .map(way -> "\n## " + way + "\n\n" + stops)
        .collect(Collectors.joining());
  }
}

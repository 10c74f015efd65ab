package dev.incumbent.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.history.HistoryEvent.Outcome;
import dev.incumbent.history.HistoryEvent.RegisterUse;
import dev.incumbent.history.HistoryEvent.RegisterUse.Action;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the search on histories with known verdicts, and against a brute-force checker. */
class LinearizabilityRuleTest {
  static Stream<Path> good() throws IOException, URISyntaxException {
    return files("good");
  }

  static Stream<Path> bad() throws IOException, URISyntaxException {
    return files("bad");
  }

  private static Stream<Path> files(String directory) throws IOException, URISyntaxException {
    URL url = LinearizabilityRuleTest.class.getResource("registers/" + directory);
    try (Stream<Path> files = Files.list(Path.of(Objects.requireNonNull(url).toURI()))) {
      List<Path> sorted = files.sorted().toList();
      assertThat(sorted).hasSizeGreaterThan(10);
      return sorted.stream();
    }
  }

  @ParameterizedTest
  @MethodSource("good")
  void acceptsLinearizableHistory(Path file) {
    assertThat(check(HistoryFile.read(file)).violations()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("bad")
  void detectsNonLinearizableHistory(Path file) {
    Verdict verdict = check(HistoryFile.read(file));

    assertThat(verdict.rules()).containsExactly("S-10");
    assertThat(verdict.violations()).as("one register is to blame").hasSize(1);
  }

  /** Omitting a failed compare-and-set can hide a violation, but never causes a false one. */
  @Test
  void agreesWithBruteForce() {
    int violating = 0;
    for (int seed = 0; seed < 20_000; seed++) {
      List<RegisterUse> operations = RandomHistories.of(new Random(seed));
      boolean linearizable = BruteForceChecker.isLinearizable(operations);
      if (linearizable || operations.stream().noneMatch(u -> u.outcome() == Outcome.REFUSED)) {
        assertThat(isClean(operations)).as("seed %d: %s", seed, operations).isEqualTo(linearizable);
        violating += linearizable ? 0 : 1;
      }
    }
    assertThat(violating).as("both verdicts are common").isBetween(2_000, 18_000);
  }

  @Test
  void decidesALongHistoryWithManyUnknownWritesAndFindsItsOneStaleRead() {
    List<RegisterUse> operations = new ArrayList<>();
    for (int i = 1; i <= 3_000; i++) {
      long at = 10L * i;
      Outcome outcome = i % 10 == 0 ? Outcome.UNKNOWN : Outcome.OK;
      operations.add(new RegisterUse("a", "r", Action.WRITE, "", "v" + i, at, at + 3, outcome));
      String newest = outcome == Outcome.OK || i % 20 == 0 ? "v" + i : "v" + (i - 1);
      operations.add(
          new RegisterUse("b", "r", Action.READ, "", newest, at + 5, at + 6, Outcome.OK));
    }
    assertThat(isClean(operations)).isTrue();

    operations.add(new RegisterUse("c", "r", Action.READ, "", "v2998", 29_997, 29_998, Outcome.OK));
    assertThat(isClean(operations)).isFalse();
  }

  @Test
  @Tag("simulation")
  @Tag("ci")
  void reportsUndecidedSearchAsViolation() {
    List<RegisterUse> operations = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      operations.add(new RegisterUse("w" + i, "r", Action.WRITE, "", "v" + i, 1, 100, Outcome.OK));
    }
    operations.add(
        new RegisterUse("b", "r", Action.READ, "", "never written", 200, 201, Outcome.OK));

    assertThat(check(operations).violations())
        .singleElement()
        .satisfies(v -> assertThat(v.what()).contains("not decided"));
  }

  private static boolean isClean(List<RegisterUse> operations) {
    return check(operations).clean();
  }

  private static Verdict check(List<? extends HistoryEvent> events) {
    return Checker.judge(new History(List.copyOf(events)));
  }
}

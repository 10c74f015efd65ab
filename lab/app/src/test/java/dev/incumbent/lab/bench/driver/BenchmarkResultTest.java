package dev.incumbent.lab.bench.driver;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.Benchmarks;
import dev.incumbent.lab.bench.deployment.IncumbentVariant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The text and JSON forms of a result. */
class BenchmarkResultTest {
  private static final MachineDescription MACHINE =
      new MachineDescription(2, "17.0.1", "Linux 6", "ext4", 0.25);

  @Test
  void comparesAPeerWithBothRowsAndFailsOnAViolationInEither() throws InterruptedException {
    IncumbentVariant equal =
        new IncumbentVariant(
                "incumbent", Optional.empty(), false, List.of("-XX:TieredStopAtLevel=1", "-Xmn32m"))
            .withEqualCompilers()
            .orElseThrow();
    Figure figure = Figure.count("a second", 1);
    BenchmarkResult result =
        new BenchmarkResult(
            Benchmarks.WRITES,
            MACHINE,
            List.of(
                new BenchmarkResult.Measured(new FakeSystem("incumbent"), figure, List.of()),
                new BenchmarkResult.Measured(new FakeSystem("peer"), figure, List.of()),
                new BenchmarkResult.Measured(equal, figure, List.of("S-1"))),
            Optional.of(AlternatingSlices.measure(3, 2, system -> system + 1)));

    assertThat(equal.jvmOptions()).containsExactly("-Xmn32m");
    assertThat(equal.withEqualCompilers()).isEmpty();
    assertThat(BenchmarkText.table(result).replaceAll(" +", " ").lines())
        .contains(
            "incumbent / peer 0.50 (0.50 to 0.50), BEHIND",
            "incumbent-equal-compilers / peer 1.50 (1.50 to 1.50)",
            "verdict: VIOLATED");
  }

  @Test
  void showsMedianSpreadNumberAndRatioInATable() {
    String table = BenchmarkText.table(result(List.of()));

    assertThat(table)
        .contains(
            "2 processors, Java 17.0.1, Linux 6, data on ext4, load 0.3 before",
            "\nbeside peer: 5.00 times as good\n",
            "\npeer\n  lease        of peer\n",
            "\nverdict: clean");
    assertThat(table.lines())
        .anyMatch(line -> line.matches("incumbent +1\\.20 +1\\.00 +2\\.50 +3"))
        .anyMatch(line -> line.matches("peer +6\\.00 +4\\.00 +123 +4 +5\\.00"));
  }

  @Test
  void reportsAViolation() {
    assertThat(BenchmarkText.table(result(List.of("tokens went back"))))
        .contains("incumbent: tokens went back")
        .endsWith("verdict: VIOLATED");
    assertThat(BenchmarkJson.of(result(List.of("tokens went back"))).get("verdict").getAsString())
        .isEqualTo("violated");
  }

  @Test
  void isOneJsonObject() {
    JsonObject object = BenchmarkJson.of(result(List.of()));

    assertThat(object.get("name").getAsString()).isEqualTo("handover");
    assertThat(object.get("unit").getAsString()).isEqualTo("ms");
    assertThat(object.get("better").getAsString()).isEqualTo("lower");
    JsonObject incumbent = object.getAsJsonObject("ours");
    assertThat(incumbent.get("median").getAsDouble()).isEqualTo(1.2);
    assertThat(incumbent.get("min").getAsDouble()).isEqualTo(1);
    assertThat(incumbent.get("max").getAsDouble()).isEqualTo(2.5);
    assertThat(incumbent.get("n").getAsInt()).isEqualTo(3);
    assertThat(incumbent.getAsJsonArray("values")).hasToString("[1.0,1.2,2.5]");
    JsonObject peer = object.getAsJsonArray("peers").get(0).getAsJsonObject();
    assertThat(peer.get("median").getAsDouble()).isEqualTo(6);
    assertThat(peer.get("ratio").getAsDouble()).isEqualTo(5);
    assertThat(peer.getAsJsonObject("settings").get("lease").getAsString()).isEqualTo("of peer");
  }

  @Test
  void showsThe99thPercentileOfAHundredOrMore() {
    Figure figure = Figure.in("ms");
    for (int i = 1; i < 100; i++) {
      figure.add(i);
    }
    assertThat(figure.p99()).isEmpty();
    figure.add(100);
    assertThat(figure.p99()).hasValue(99);
    BenchmarkResult result =
        new BenchmarkResult(
            Benchmarks.HANDOVER,
            MACHINE,
            List.of(new BenchmarkResult.Measured(new FakeSystem("incumbent"), figure, List.of())));

    assertThat(BenchmarkText.table(result).lines())
        .anyMatch(line -> line.matches(" +median +p99 +min +max +n +ratio"))
        .anyMatch(line -> line.matches("incumbent +50\\.5 +99\\.0 +1\\.00 +100 +100"));
    assertThat(BenchmarkJson.of(result).getAsJsonObject("ours").get("p99").getAsDouble())
        .isEqualTo(99);
  }

  @Test
  void showsSecondaryFigures() {
    Figure figure = figure(140, 150, 155);
    figure.beside("leaderships lost", "leaderships").add(1);
    BenchmarkResult result =
        new BenchmarkResult(
            Benchmarks.COORDINATOR_CRASH,
            MACHINE,
            List.of(new BenchmarkResult.Measured(new FakeSystem("incumbent"), figure, List.of())));

    assertThat(BenchmarkText.table(result).lines())
        .anyMatch(
            line -> line.matches(" +leaderships lost, leaderships +1\\.00 +1\\.00 +1\\.00 +1"));
    JsonObject lost =
        BenchmarkJson.of(result)
            .getAsJsonObject("ours")
            .getAsJsonObject("beside")
            .getAsJsonObject("leaderships lost");
    assertThat(lost.get("median").getAsDouble()).isEqualTo(1);
    assertThat(lost.getAsJsonArray("values")).hasToString("[1.0]");
  }

  @Test
  void treatsAHigherRateAsBetter() {
    assertThat(MeasuredUnit.PER_SECOND.ratio(figure(3_000, 2_000), figure(500))).isEqualTo(5);
    assertThat(MeasuredUnit.MILLIS.ratio(figure(3_000, 2_000), figure(500))).isEqualTo(0.2);
  }

  @Test
  void marksAPeerThatIsAhead() {
    BenchmarkResult result = result(Benchmarks.HANDOVER, List.of(), figure(0.6));

    assertThat(BenchmarkText.table(result)).contains("\nbeside peer: 0.50 times as good, BEHIND\n");
  }

  @Test
  void showsNoRatioWithoutAPeer() {
    BenchmarkResult result = result(Benchmarks.HANDOVER, List.of(), figure(1));
    BenchmarkResult alone =
        new BenchmarkResult(Benchmarks.HANDOVER, MACHINE, List.of(result.incumbent()));

    assertThat(BenchmarkText.table(alone)).contains("no ratio: no peer was measured");
  }

  @Test
  void reportsTimeouts() {
    Figure peerFigure = figure(4, 5);
    peerFigure.addNever();
    peerFigure.addNever();
    peerFigure.addNever();
    BenchmarkResult result = result(Benchmarks.HANDOVER, List.of(), peerFigure);

    assertThat(BenchmarkText.table(result)).contains("peer: 3 of 5 not within the time limit");
    assertThat(BenchmarkText.table(result).lines())
        .anyMatch(line -> line.matches("peer +never +4\\.00 +never +5"));
    JsonObject peer = BenchmarkJson.of(result).getAsJsonArray("peers").get(0).getAsJsonObject();
    assertThat(peer.get("never").getAsInt()).isEqualTo(3);
    assertThat(peer.get("n").getAsInt()).isEqualTo(5);
    assertThat(peer.get("min").getAsDouble()).isEqualTo(4);
    assertThat(peer.keySet()).doesNotContain("median", "max", "ratio");
    assertThat(peer.getAsJsonArray("values")).hasToString("[4.0,5.0]");
  }

  @Test
  void sharesRunsAmongRounds() {
    assertThat(Comparison.share(5, 2, 0)).isEqualTo(3);
    assertThat(Comparison.share(5, 2, 1)).isEqualTo(2);
  }

  private static BenchmarkResult result(List<String> violations) {
    return result(Benchmarks.HANDOVER, violations);
  }

  private static BenchmarkResult result(Benchmark benchmark, List<String> violations) {
    return result(benchmark, violations, figure(4, 5, 7, 123));
  }

  private static BenchmarkResult result(
      Benchmark benchmark, List<String> violations, Figure peerFigure) {
    return new BenchmarkResult(
        benchmark,
        MACHINE,
        List.of(
            new BenchmarkResult.Measured(
                new FakeSystem("incumbent"), figure(1.2, 2.5, 1), violations),
            new BenchmarkResult.Measured(new FakeSystem("peer"), peerFigure, List.of())));
  }

  private static Figure figure(double... values) {
    Figure figure = Figure.in("ms");
    for (double value : values) {
      figure.add(value);
    }
    return figure;
  }
}

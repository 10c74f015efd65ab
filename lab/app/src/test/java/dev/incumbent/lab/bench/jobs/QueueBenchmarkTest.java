package dev.incumbent.lab.bench.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.incumbent.cli.CommandLineRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class QueueBenchmarkTest {
  @Test
  @Tag("bench")
  @Timeout(600)
  void measuresBurstsAndWakeUps() {
    String words = "bench queue --rows 20 --runs 1 --cases distant,wake-up --against none --json";
    CommandLineRun run = CommandLineRun.of(words.split(" ", -1));

    assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
    assertThat(JsonParser.parseString(run.out()).getAsJsonObject().getAsJsonArray("results"))
        .hasSize(3)
        .allMatch(it -> it.getAsJsonObject().get("min").getAsDouble() > 0);
  }

  @Test
  void onlyIncumbentsLostAndDoubledRowsAreViolations() {
    QueueReport report = new QueueReport();
    report.count(QueueSystem.INCUMBENT, "a burst", 0, 0);
    report.count(QueueSystem.INCUMBENT, "a kill", 1, 0);
    report.count(QueueSystem.BATCHES, "a freeze", 0, 2);
    report.count(QueueSystem.DB_SCHEDULER, "a freeze", 0, 9);

    assertThat(report.violations())
        .containsExactly(
            "incumbent in a kill: 1 lost, 0 doubled",
            "incumbent, batches of 20 in a freeze: 0 lost, 2 doubled");
    assertThat(report.verdict()).contains("FAILED");
  }

  @Test
  void aRateIsRelativeToDbSchedulers() {
    QueueReport report = new QueueReport();
    report.figure("burst", QueueSystem.INCUMBENT.label, "rows/s").add(80);
    report.figure("burst", QueueSystem.DB_SCHEDULER.label, "rows/s").add(100);

    assertThat(report.table("burst")).containsSubsequence("incumbent", "0.80x", "db-", "1.00x");
  }
}

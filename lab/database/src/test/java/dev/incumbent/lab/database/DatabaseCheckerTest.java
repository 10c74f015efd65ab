package dev.incumbent.lab.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.lab.database.Ledger.Entry;
import dev.incumbent.lab.database.Ledger.Run;
import dev.incumbent.lab.database.Monitor.Report;
import dev.incumbent.lab.database.Monitor.Sample;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each rule accepts a correct history, and reports each way of breaking it. */
class DatabaseCheckerTest {
  private static final String BILLING = Shop.TRANSACTIONAL_JOB;
  private static final String MAIL = Shop.PLAIN_JOB;
  private static final String SHARD = "tenants/shard/1";
  private static final long LATE = 126_000;

  @Test
  void tokensNeverFallWithinAnElection() {
    Entry first = new Entry("relay", 2, 0, "a", 0);

    assertThat(
            Checker.tokens(
                List.of(first, entry(SHARD, 0), first, new Entry("relay", 3, 0, "b", 0))))
        .isEmpty();
    assertThat(Checker.tokens(List.of(first, new Entry("relay", 1, 0, "a", 0)))).hasSize(1);
    assertThat(Checker.tokens(List.of(first, new Entry("relay", 2, 0, "b", 0)))).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "job/billing, succeeded, 2, 1, 0",
    "job/billing, succeeded, 2, 2, 1",
    "job/billing, succeeded, 1, 0, 1",
    "job/billing, failed, 5, 0, 0",
    "job/billing, failed, 5, 1, 1",
    "job/billing, running, 1, 0, 0",
    "job/mail, succeeded, 2, 2, 0",
    "job/mail, succeeded, 1, 2, 1",
    "job/mail, succeeded, 1, 0, 1",
    "job/mail, missed, 0, 1, 1"
  })
  void writesMatchTheirRecord(String job, String state, int attempts, int writes, int violations) {
    Ledger ledger =
        new Ledger(
            Collections.nCopies(writes, entry(job, 0)),
            List.of(new Run(job, 0, state, attempts, "")));

    assertThat(Checker.instants(job, ledger)).hasSize(violations);
  }

  @Test
  void eachInstantHasOneFinalRecord() {
    Run series =
        new Run(
            MAIL,
            0,
            "missed",
            0,
            "Missed every instant from 1970-01-01T00:00:00Z to 1970-01-01T00:00:05Z.");

    assertThat(instants(series, run(10_000, "running"))).isEmpty();
    assertThat(instants(series, run(15_000, "running")))
        .singleElement()
        .asString()
        .contains("J-4", "00:00:10Z");
    assertThat(instants(series, run(5_000, "failed"))).hasSize(1);
    assertThat(instants(run(0, "running"), run(5_000, "failed"))).hasSize(1);
    assertThat(Checker.instants(MAIL, new Ledger(List.of(entry(MAIL, 0)), List.of()))).hasSize(1);
  }

  @Test
  void acknowledgedCommitsAreKept() {
    List<Entry> one = List.of(entry(BILLING, 0));

    assertThat(Checker.durability(one, one)).isEmpty();
    assertThat(Checker.durability(List.of(), one)).isEmpty();
    assertThat(Checker.durability(one, List.of(entry(BILLING, 1)))).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "tenants/shard/1, b, failing, tenants, 0",
    "tenants/shard/1, exporter, no-owner, tenants/shard/1, 0",
    "tenants/shard/1, exporter, no-owner, tenants/shard/2, 1",
    "job/mail, b, cannot-start, jobs, 0",
    "job/mail, a, rolled-back, job/mail, 1",
    "relay, b, cannot-start, jobs, 1",
    "relay, exporter, flapping, relay, 1",
    "relay, exporter, missing, '', 1",
    "relay, a, outage, '', 0",
    "relay, b, outage, '', 1"
  })
  void aStallNeedsAReportOfItsOwn(
      String work, String source, String problem, String name, int violations) {
    Sample sample = sample(LATE, new Report(source, problem, name, ""));

    assertThat(Checker.silence(List.of(entry(work, 0)), List.of(sample))).hasSize(violations);
  }

  @Test
  void onlyALongStallNeedsAReportAndOnlyARecentOneCounts() {
    List<Entry> last = List.of(entry(SHARD, 0));
    Report failing = new Report("a", "failing", SHARD, "");

    assertThat(Checker.silence(last, List.of(sample(120_000)))).isEmpty();
    assertThat(Checker.silence(last, List.of(sample(120_000, failing), sample(LATE)))).isEmpty();
    assertThat(Checker.silence(last, List.of(sample(60_000, failing), sample(LATE)))).hasSize(1);
  }

  @Test
  void allWorkResumes() {
    List<Entry> committed =
        Shop.WORK.stream().map(it -> entry(it, it.equals(SHARD) ? 1 : 2)).toList();

    assertThat(Checker.progress(committed, 1)).isEmpty();
    assertThat(Checker.progress(committed, 2)).containsExactly("not resumed: " + SHARD);
  }

  @ParameterizedTest
  @CsvSource({
    "flapping, false, 0",
    "rolled-back, true, 0",
    "rolled-back, false, 1",
    "abandoned, true, 1",
    "outage, true, 1"
  })
  void noProblemRemains(String problem, boolean commitsWereLost, int violations) {
    assertThat(Checker.leftovers(sample(0, new Report("a", problem, MAIL, "")), commitsWereLost))
        .hasSize(violations);
  }

  private static List<String> instants(Run... runs) {
    return Checker.instants(MAIL, new Ledger(List.of(), List.of(runs)));
  }

  private static Run run(long instant, String state) {
    return new Run(MAIL, instant, state, 1, "");
  }

  private static Entry entry(String work, long atMillis) {
    return new Entry(work, 1, 0, "a", atMillis);
  }

  private static Sample sample(long atMillis, Report... reports) {
    return new Sample(atMillis, List.of(reports));
  }
}

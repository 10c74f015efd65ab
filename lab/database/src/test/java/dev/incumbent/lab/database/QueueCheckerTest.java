package dev.incumbent.lab.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.lab.database.QueueLedger.Row;
import dev.incumbent.lab.database.QueueLedger.Write;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each of the queue's rules accepts a correct ledger, and reports each way of breaking it. */
class QueueCheckerTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # job   | calls | effects    | rows  | violation
          receipt | 1     | 1          | ''    | ''
          receipt | 1     | ''         | 1     | ''
          receipt | ''    | 1          | ''    | Q-1
          receipt | 1     | 1 1        | ''    | Q-2
          receipt | 1     | ''         | ''    | Q-4
          reindex | 1 2 3 | 1 3        | ''    | ''
          reindex | 1 2 3 | 1          | 3     | ''
          reindex | 1 3   | 2 3        | ''    | Q-1
          reindex | 1 2   | 1 2 1      | ''    | Q-2
          reindex | 1 2   | 2 1        | ''    | Q-3
          reindex | 1 2   | 1          | ''    | Q-4
          reindex | 1 2   | ''         | 1     | Q-4
          invoice | 1 2   | 0 5000     | 10000 | ''
          invoice | ''    | 0          | 5000  | Q-1
          invoice | 1     | 0 0        | 5000  | Q-2
          invoice | 1     | 0 5000     | 5000  | Q-2
          invoice | 1     | 0 10000    | 15000 | Q-4
          invoice | 1     | 0          | 10000 | Q-4
          invoice | 1     | 0          | ''    | Q-4
          """)
  void eachCommittedCallRunsOnce(
      String job, String calls, String effects, String rows, String violation) {
    QueueLedger ledger =
        new QueueLedger(
            Stream.concat(
                    words(calls).map(it -> new Write(false, job, "key", it, 0)),
                    words(effects).map(it -> new Write(true, job, "key", it, 0)))
                .toList(),
            words(rows)
                .map(it -> new Row(job, "key", it, Long.parseLong(it), false, 0L, ""))
                .toList());

    assertThat(QueueChecker.runs(ledger))
        .map(it -> it.substring(0, 3))
        .isEqualTo(words(violation).toList());
  }

  @Test
  void anotherKeysRunDoesNotCount() {
    QueueLedger ledger =
        new QueueLedger(
            List.of(
                new Write(false, Orders.KEYED, "a", "1", 0),
                new Write(false, Orders.KEYED, "b", "1", 0),
                new Write(true, Orders.KEYED, "b", "1", 0)),
            List.of(new Row(Orders.PLAIN, "a", "1", 0, false, 0L, "")));

    assertThat(QueueChecker.runs(ledger)).singleElement().asString().contains("Q-4", "reindex, a");
  }

  @ParameterizedTest
  @CsvSource({
    "invoice, 11, false, 11, 0",
    "invoice, 10, false, 10, 1",
    "invoice, 5, false, 20, 1",
    "invoice, 11, true, 11, 1",
    "invoice, 11, false, , 1",
    "receipt, 11, false, 11, 1",
    "receipt, 5, true, , 1"
  })
  void onlyAWaitingScheduleRemains(
      String job, long instant, boolean claimed, @Nullable Long due, int violations) {
    Row row = new Row(job, "key", "", instant, claimed, due, "");

    assertThat(QueueChecker.leftovers(new QueueLedger(List.of(), List.of(row)), 10))
        .hasSize(violations);
  }

  @Test
  void aRunFromBeforeTheRepairDoesNotStay() {
    Row claimed = new Row(Orders.PLAIN, "key", "", 10, true, null, "");
    QueueLedger ledger = new QueueLedger(List.of(), List.of(claimed));

    assertThat(QueueChecker.overdue(ledger, 9)).isEmpty();
    assertThat(QueueChecker.overdue(ledger, 10)).hasSize(1);
  }

  @Test
  void eachHandlerResumes() {
    List<Write> committed =
        List.of(
            new Write(true, Orders.PLAIN, "key", "", 2),
            new Write(false, Orders.KEYED, "key", "", 2),
            new Write(true, Orders.REPEATING, "key", "", 1));

    assertThat(QueueChecker.progress(committed, 2))
        .containsExactly("not resumed: reindex", "not resumed: invoice");
  }

  private static Stream<String> words(String text) {
    return Stream.of(text.split(" ")).filter(it -> !it.isEmpty());
  }
}

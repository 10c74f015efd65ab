package dev.incumbent.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.incumbent.history.HistoryEvent;
import dev.incumbent.history.HistoryEvent.RegisterUse;
import dev.incumbent.history.HistoryFile;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("lab")
class RunRecorderTest {
  @TempDir private Path directory;

  @Test
  void timestampsCallBeforeItsReturn() {
    HistoryEvent.Write write = only(HistoryEvent.Write.class, CALL, "done\t7\tOK\t12");

    assertThat(write.callNanos()).isLessThanOrEqualTo(write.returnNanos());
    assertThat(write.outcome()).isEqualTo(HistoryEvent.Outcome.OK);
    assertThat(write.position()).contains(12L);
    assertThat(write.value()).isEqualTo("c1.1#1");
  }

  @Test
  void recordsPendingWriteOfKilledProcessAsUnknown() {
    RunRecorder recorder = new RunRecorder(directory.resolve("history"));
    recorder.receive("c1.1", CALL);
    recorder.receive("c2.1", CALL);
    recorder.killed("c1.1");
    recorder.outputClosed("c1.1");

    assertThat(recorder.events())
        .filteredOn(HistoryEvent.Write.class::isInstance)
        .singleElement()
        .satisfies(event -> {
          HistoryEvent.Write write = (HistoryEvent.Write) event;
          assertThat(write.process()).isEqualTo("c1.1");
          assertThat(write.outcome()).isEqualTo(HistoryEvent.Outcome.UNKNOWN);
          assertThat(write.returnNanos()).isEqualTo(Long.MAX_VALUE);
        });
    recorder.close();
  }

  /** The line was still in the pipe when the process was killed. */
  @Test
  void keepsResultReportedJustBeforeKill() throws InterruptedException {
    RunRecorder recorder = new RunRecorder(directory.resolve("history"));
    recorder.receive("c1.1", CALL);
    recorder.killed("c1.1");
    assertThat(recorder.awaitFinalOutput(0)).isFalse();
    recorder.receive("c1.1", "done\t7\tOK\t12");
    recorder.outputClosed("c1.1");

    assertThat(recorder.awaitFinalOutput(0)).isTrue();
    assertThat(recorder.events())
        .filteredOn(HistoryEvent.Write.class::isInstance)
        .extracting(event -> ((HistoryEvent.Write) event).outcome())
        .containsExactly(HistoryEvent.Outcome.OK);
    recorder.close();
  }

  /** The witness keeps reporting node status until the lab closes. */
  @Test
  void ignoresLinesAfterClose() {
    Path file = directory.resolve("history");
    RunRecorder recorder = new RunRecorder(file);
    recorder.receive("w.1", "node\t10.77.0.1:7480\t3\ttrue\ttrue");
    recorder.close();
    recorder.receive("w.1", "node\t10.77.0.1:7480\t4\ttrue\ttrue");

    assertThat(HistoryFile.read(file)).isEqualTo(recorder.events()).hasSize(1);
  }

  @Test
  void recordsOnlySuccessfulValidityChecks() {
    RunRecorder recorder = new RunRecorder(directory.resolve("history"));
    recorder.receive("c1.1", "asking\t1\tlease\t5");
    recorder.receive("c1.1", "invalid\t1");
    recorder.receive("c1.1", "asking\t2\tlease\t6");
    recorder.receive("c1.1", "valid\t2");
    recorder.close();

    assertThat(recorder.events())
        .singleElement()
        .satisfies(e -> assertThat(((HistoryEvent.Valid) e).token()).isEqualTo(6));
  }

  @Test
  void writesEachEventToItsFile() {
    Path file = directory.resolve("history");
    RunRecorder recorder = new RunRecorder(file);
    recorder.receive("w.1", "granted\tcounter\t1\tg\tc1");
    recorder.receive("w.1", "node\t10.77.0.1:7480\t3\ttrue\ttrue");
    recorder.receive("w.1", "node\t10.77.0.1:7480\t3\ttrue\ttrue");
    recorder.close();

    assertThat(HistoryFile.read(file)).isEqualTo(recorder.events()).hasSize(2);
  }

  @Test
  void recordsRegisterOperationsWithTheirOutcomes() {
    RunRecorder recorder = new RunRecorder(directory.resolve("history"));
    recorder.receive("c1.1", "using\t1\tr\tCOMPARE_AND_SET\told\tnew");
    recorder.receive("c1.1", "using\t2\tr\tREAD\t\t");
    recorder.receive("c1.1", "using\t3\tr\tREAD\t\t");
    recorder.receive("c2.1", "using\t1\tr\tCOMPARE_AND_SET\told\tother");
    recorder.receive("c2.1", "used\t1\tUNEQUAL\tother");
    recorder.receive("c1.1", "used\t2\tOK\told");
    recorder.killed("c1.1");
    recorder.outputClosed("c1.1");
    recorder.close();

    assertThat(recorder.events())
        .filteredOn(RegisterUse.class::isInstance)
        .extracting(e -> (RegisterUse) e)
        .extracting(RegisterUse::action, RegisterUse::value, RegisterUse::outcome)
        .containsExactly(
            tuple(RegisterUse.Action.COMPARE_AND_SET, "other", HistoryEvent.Outcome.REFUSED),
            tuple(RegisterUse.Action.READ, "old", HistoryEvent.Outcome.OK),
            tuple(RegisterUse.Action.COMPARE_AND_SET, "new", HistoryEvent.Outcome.UNKNOWN));
  }

  @Test
  void findsTheReadyNodeOfTheNewestTerm() {
    RunRecorder recorder = new RunRecorder(directory.resolve("history"));
    long since = System.nanoTime();
    recorder.receive("w.1", "node\told:1\t3\ttrue\ttrue");
    recorder.receive("w.1", "node\tnew:1\t4\ttrue\ttrue");
    recorder.receive("w.1", "node\tlater:1\t5\ttrue\tfalse");
    recorder.close();

    assertThat(recorder.findReadyNode(since).orElseThrow().address()).isEqualTo("new:1");
    assertThat(recorder.findReadyNode(System.nanoTime())).isEmpty();
  }

  private static final String CALL = "call\t7\tkey-value\tcounter\t3\tc1.1#1";

  private <E extends HistoryEvent> E only(Class<E> type, String... lines) {
    RunRecorder recorder = new RunRecorder(directory.resolve("history"));
    List.of(lines).forEach(line -> recorder.receive("c1.1", line));
    recorder.close();
    return type.cast(recorder.events().getFirst());
  }
}

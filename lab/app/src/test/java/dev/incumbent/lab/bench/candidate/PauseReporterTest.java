package dev.incumbent.lab.bench.candidate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.history.HistoryEvent;
import dev.incumbent.lab.CandidateProcess;
import java.util.List;
import org.junit.jupiter.api.Test;

class PauseReporterTest {
  @Test
  void parsesAReportedPause() {
    assertThat(PauseReporter.parse("c1.1", List.of("100", "300")))
        .isEqualTo(new HistoryEvent.Silent("c1.1", 100, 300));
  }

  @Test
  void coversOnlyAnIntervalInsideThePause() {
    CandidateProcess.Line silent = new CandidateProcess.Line("silent", List.of("100", "300"));

    assertThat(PauseReporter.covers(silent, 110, 290)).isTrue();
    assertThat(PauseReporter.covers(silent, 90, 290)).isFalse();
    assertThat(PauseReporter.covers(silent, 110, 310)).isFalse();
    assertThat(
            PauseReporter.covers(
                new CandidateProcess.Line("stop", List.of("100", "300")), 110, 290))
        .isFalse();
  }
}

package dev.incumbent.gameday.fault;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.gameday.config.GameDayRefusedException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** No process has these entries' start time, so no signal is ever sent. */
class ProcessStopperTest {
  @Test
  void refusesProcessOne() {
    List<ProcessEntry> init = List.of(new ProcessEntry(1, 0, 1, -1, 'S'));

    assertThatThrownBy(() -> ProcessStopper.requirePermission(init))
        .isInstanceOf(GameDayRefusedException.class)
        .hasMessageContaining("process 1 ignores");
  }

  @Test
  void doesNotReportAnExitedProcessAsKilled() {
    List<ProcessEntry> gone = List.of(new ProcessEntry(Integer.MAX_VALUE, 0, 1, -1, 'S'));

    assertThatThrownBy(() -> ProcessStopper.crash(gone))
        .isInstanceOf(GameDayRefusedException.class)
        .hasMessageContaining("exited before the fault");
  }
}

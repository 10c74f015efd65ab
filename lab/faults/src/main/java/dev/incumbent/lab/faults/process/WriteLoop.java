package dev.incumbent.lab.faults.process;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;

/**
 * The loop shared by all writing leaders. It reports that the work has started, writes until the
 * stop signal and once more after it, and reports that the work has returned.
 */
record WriteLoop(ElectionName election, RecorderChannel channel, long pauseMillis) {
  /** One write. */
  @FunctionalInterface
  interface Step {
    void write(Leadership leadership);
  }

  void lead(Leadership leadership, Step step) throws InterruptedException {
    channel.report("elected", election, leadership.token());
    var _ =
        leadership
            .stopSignal()
            .asStage()
            .thenRun(() -> channel.report("stop", election, leadership.token()));
    while (leadership.stopSignal().cause().isEmpty()) {
      step.write(leadership);
      Thread.sleep(pauseMillis);
    }
    step.write(leadership);
    channel.report("returned", election, leadership.token());
  }

  void ended(Leadership leadership) {
    channel.report("ended", election, leadership.token());
  }
}

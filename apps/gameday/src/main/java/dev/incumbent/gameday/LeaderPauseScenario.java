package dev.incumbent.gameday;

import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Revocation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** {@code leader-pause}: pauses the leader, by default for less than its lease. */
final class LeaderPauseScenario implements ScenarioRun {
  private static final int DEFAULT_PART_OF_LEASE = 5;

  private final GamedayConfig config;
  private final LeaderProcesses leader = new LeaderProcesses();

  LeaderPauseScenario(GamedayConfig config) {
    this.config = config;
  }

  @Override
  public List<Precondition> checks(InitialState survey) {
    return List.of(leader.find(survey));
  }

  private Duration pause(InitialState survey) {
    return config
        .pause()
        .orElse(Duration.ofMillis(survey.holder().ttlMillis() / DEFAULT_PART_OF_LEASE));
  }

  @Override
  public List<String> plan(InitialState survey) {
    return List.of(
        "send SIGSTOP to " + LeaderProcesses.words(leader.candidate().parts()),
        "send SIGCONT to all of them after " + pause(survey).toMillis() + " ms",
        "check whether it is still the leader, or another candidate was elected");
  }

  @Override
  public void play(GameDayContext stage) throws InterruptedException {
    ElectionView.Holder old = stage.survey().holder();
    long fault = System.nanoTime();
    stage.timeline().leaderDown();
    List<ProcessEntry> stopped = stage.stopper().stop(leader.candidate());
    stage.mark(TimelineEvent.Kind.FAULT, old, "SIGSTOP to " + ProcessStopper.ids(stopped));
    Thread.sleep(pause(stage.survey()).toMillis());
    stage.stopper().resume(stopped);
    stage.timeline().leaderUp(old.token().value());
    stage.mark(TimelineEvent.Kind.HEALED, old, "SIGCONT");
    stage.measure("paused", System.nanoTime() - fault);
    outcome(stage, old, fault);
  }

  /** A lease after it went on, it either has renewed, or its end is known. */
  private void outcome(GameDayContext stage, ElectionView.Holder old, long fault)
      throws InterruptedException {
    Optional<TimelineEvent> ended =
        stage
            .timeline()
            .awaitMark(
                m -> m.kind() == TimelineEvent.Kind.ENDED && m.token() == old.token().value(),
                Duration.ofMillis(old.ttlMillis()));
    if (ended.isPresent()) {
      stage.mark(TimelineEvent.Kind.NOTE, old, "it lost the leadership during the pause");
      boolean unused = stage.awaitSuccessor(old, fault);
    } else {
      String policy =
          old.revocation() == Revocation.AFTER_LEASE
              ? "its lease"
              : "the failure detector's timeout";
      stage.mark(
          TimelineEvent.Kind.NOTE,
          old,
          "it is still the leader: the pause was shorter than " + policy);
    }
  }
}

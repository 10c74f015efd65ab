package dev.incumbent.gameday.scenario;

import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Revocation;
import dev.incumbent.gameday.check.Precondition;
import dev.incumbent.gameday.config.GamedayConfig;
import dev.incumbent.gameday.fault.LeaderProcesses;
import dev.incumbent.gameday.fault.ProcessEntry;
import dev.incumbent.gameday.fault.ProcessStopper;
import dev.incumbent.gameday.observation.InitialState;
import dev.incumbent.gameday.observation.TimelineEvent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** {@code leader-pause}: pauses the leader, by default for less than its lease. */
final class LeaderPauseScenario implements ScenarioRun {
  private static final int DEFAULT_LEASE_DIVISOR = 5;

  private final GamedayConfig config;
  private final LeaderProcesses leader = new LeaderProcesses();

  LeaderPauseScenario(GamedayConfig config) {
    this.config = config;
  }

  @Override
  public List<Precondition> checks(InitialState initial) {
    return List.of(leader.find(initial));
  }

  private Duration pause(InitialState initial) {
    return config
        .pause()
        .orElse(Duration.ofMillis(initial.holder().ttlMillis() / DEFAULT_LEASE_DIVISOR));
  }

  @Override
  public List<String> plan(InitialState initial) {
    return List.of(
        "send SIGSTOP to " + LeaderProcesses.describe(leader.candidate().parts()),
        "send SIGCONT to all of them after " + pause(initial).toMillis() + " ms",
        "check whether it is still the leader, or another candidate was elected");
  }

  @Override
  public void play(GameDayContext context) throws InterruptedException {
    ElectionView.Holder old = context.initial().holder();
    List<ProcessEntry> all = leader.list();
    long fault = System.nanoTime();
    context.timeline().leaderDown();
    List<ProcessEntry> stopped = context.stopper().stop(leader.candidate(), all);
    context.mark(TimelineEvent.Kind.FAULT, old, "SIGSTOP to " + ProcessStopper.ids(stopped));
    Thread.sleep(pause(context.initial()).toMillis());
    context.stopper().resume(stopped);
    context.timeline().leaderUp(old.token().value());
    context.mark(TimelineEvent.Kind.HEALED, old, "SIGCONT");
    context.measure("paused", System.nanoTime() - fault);
    checkOutcome(context, old, fault);
  }

  /** Within one lease of resuming, the leader has either renewed or lost its leadership. */
  private void checkOutcome(GameDayContext context, ElectionView.Holder old, long fault)
      throws InterruptedException {
    Optional<TimelineEvent> ended =
        context
            .timeline()
            .awaitEvent(
                m -> m.kind() == TimelineEvent.Kind.ENDED && m.token() == old.token().value(),
                Duration.ofMillis(old.ttlMillis()));
    if (ended.isPresent()) {
      context.mark(TimelineEvent.Kind.NOTE, old, "it lost the leadership during the pause");
      var _ = context.awaitSuccessor(old, fault);
    } else {
      String policy =
          old.revocation() == Revocation.AFTER_LEASE
              ? "its lease"
              : "the failure detector's timeout";
      context.mark(
          TimelineEvent.Kind.NOTE,
          old,
          "it is still the leader: the pause was shorter than " + policy);
    }
  }
}

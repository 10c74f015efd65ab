package dev.incumbent.gameday.scenario;

import dev.incumbent.election.ElectionView;
import dev.incumbent.gameday.check.Precondition;
import dev.incumbent.gameday.config.GamedayConfig;
import dev.incumbent.gameday.fault.LeaderProcesses;
import dev.incumbent.gameday.fault.ProcessEntry;
import dev.incumbent.gameday.fault.ProcessStopper;
import dev.incumbent.gameday.fault.RestartCommand;
import dev.incumbent.gameday.observation.InitialState;
import dev.incumbent.gameday.observation.TimelineEvent;
import java.util.ArrayList;
import java.util.List;

/** {@code leader-crash}: kills every process of the leader, as if its machine had lost power. */
final class LeaderCrashScenario implements ScenarioRun {
  private final GamedayConfig config;
  private final LeaderProcesses leader = new LeaderProcesses();

  LeaderCrashScenario(GamedayConfig config) {
    this.config = config;
  }

  @Override
  public List<Precondition> checks(InitialState initial) {
    return List.of(leader.find(initial));
  }

  @Override
  public List<String> plan(InitialState initial) {
    List<String> plan = new ArrayList<>();
    plan.add("send SIGKILL to " + LeaderProcesses.describe(leader.candidate().parts()));
    plan.add(
        "wait for a new leader, expected within the lease of "
            + initial.holder().ttlMillis()
            + " ms");
    plan.add(
        config
            .restart()
            .map(command -> "restart it: " + command)
            .orElse(
                "leave the candidate stopped: a crash cannot be rolled back, so restart it "
                    + "manually"));
    return plan;
  }

  @Override
  public void play(GameDayContext context) throws InterruptedException {
    ElectionView.Holder old = context.initial().holder();
    List<ProcessEntry> all = leader.list();
    long fault = System.nanoTime();
    context.timeline().leaderDown();
    ProcessStopper.crash(all);
    context.mark(TimelineEvent.Kind.FAULT, old, "SIGKILL to " + ProcessStopper.ids(all));
    boolean unused = context.awaitSuccessor(old, fault);
    if (leader.candidate().isAlive()) {
      throw new IllegalStateException(
          "process " + leader.candidate().main().pid() + " survived SIGKILL");
    }
    context.mark(TimelineEvent.Kind.NOTE, old, "its process has exited");
    config.restart().ifPresent(command -> restart(context, command));
  }

  private void restart(GameDayContext context, String command) {
    RestartCommand.start(config.runner(), command, "");
    context.mark(TimelineEvent.Kind.HEALED, context.initial().holder(), "restarted: " + command);
  }
}

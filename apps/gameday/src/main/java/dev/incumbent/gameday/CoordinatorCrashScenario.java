package dev.incumbent.gameday;

import dev.incumbent.election.ElectionView;
import dev.incumbent.election.NodeReport;
import dev.incumbent.session.NodeView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code coordinator-crash}: kills a coordinator node, by default the Raft leader, with SIGKILL.
 * Leaderships must continue (L-3), and the node should return.
 */
final class CoordinatorCrashScenario implements ScenarioRun {
  private static final long LOOK_MILLIS = 100;

  private final GamedayConfig config;
  private @Nullable ProcessEntry process;

  CoordinatorCrashScenario(GamedayConfig config) {
    this.config = config;
  }

  @Override
  public List<Precondition> checks(InitialState survey) {
    return List.of(
        Precondition.of("node", () -> describe(survey)),
        Precondition.of("restart", this::whoRestarts),
        Continuity.majority(survey));
  }

  private String describe(InitialState survey) {
    ProcessEntry found = NodeProcess.require(address(survey));
    ProcessStopper.requireRights(List.of(found));
    process = found;
    return "process " + found.pid() + " listens on " + address(survey);
  }

  private String whoRestarts() {
    if (config.restart().isPresent()) {
      return config.restart().get();
    }
    boolean dev =
        process != null
            && ProcessEntry.find(process.parent())
                .map(parent -> List.of(parent.commandLine().split(" ", -1)))
                .filter(words -> words.contains("dev.incumbent.cli.Main") && words.contains("dev"))
                .isPresent();
    if (!dev) {
      throw new GameDayRefusedException(
          "nothing is known to restart the node: pass --restart COMMAND");
    }
    return "'incumbent dev' restarts it";
  }

  private String address(InitialState survey) {
    return Continuity.node(config, survey);
  }

  @Override
  public List<String> plan(InitialState survey) {
    return List.of(
        "write a test key repeatedly with the leader's token",
        "send SIGKILL to process " + found().pid() + ", node " + address(survey),
        "wait for the next acknowledged write, and for the node to return: " + whoRestarts(),
        "check whether '" + survey.holder().candidate() + "' is still the leader");
  }

  private ProcessEntry found() {
    if (process == null) {
      throw new IllegalStateException("the preconditions have not been checked");
    }
    return process;
  }

  @Override
  public void play(GameDayContext stage) throws InterruptedException {
    String node = address(stage.survey());
    ElectionView.Holder holder = stage.survey().holder();
    ProbeWriter writing = new ProbeWriter(stage, holder);
    if (!writing.once("before the crash")) {
      stage.rule(RuleResult.notJudged("L-3", "no write was acknowledged before the fault"));
      return;
    }
    long fault = System.nanoTime();
    ProcessStopper.crash(List.of(found()));
    stage.timeline().add(TimelineEvent.Kind.FAULT, "", 0, "SIGKILL to node " + node);
    config.restart().ifPresent(command -> RestartCommand.start(config.runner(), command, node));
    Continuity.awaitWrite(stage, writing, "crashToAcknowledgedWrite", fault);
    awaitBack(stage, node, fault, writing);
    stage.unavailable().over();
    Continuity.judge(stage, holder);
  }

  private void awaitBack(GameDayContext stage, String node, long fault, ProbeWriter writing)
      throws InterruptedException {
    while (System.nanoTime() - fault < config.patience().toNanos()) {
      boolean unused = writing.once("");
      if (isBack(stage.coordinator().nodes(), node)) {
        stage.measure("crashToNodeBack", System.nanoTime() - fault);
        stage.timeline().add(TimelineEvent.Kind.HEALED, "", 0, "node " + node + " is back");
        return;
      }
      Thread.sleep(LOOK_MILLIS);
    }
    stage
        .timeline()
        .add(
            TimelineEvent.Kind.NOTE,
            "",
            0,
            "node " + node + " did NOT return: restart it manually");
  }

  private boolean isBack(List<NodeReport> nodes, String node) {
    return !found().isAlive()
        && nodes.stream()
            .filter(n -> n.address().equals(node))
            .anyMatch(n -> n.view().map(NodeView::quorum).orElse(false));
  }
}

package dev.incumbent.gameday;

import dev.incumbent.election.ElectionView;
import dev.incumbent.election.NodeReport;
import dev.incumbent.session.NodeView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * {@code partition}: isolates a coordinator node, by default the Raft leader, from the other nodes
 * only. Clients still reach it, and it must not serve them (S-10). The others elect a Raft leader,
 * leaderships continue (L-3), and the node returns.
 */
final class PartitionScenario implements ScenarioRun {
  private static final long LOOK_MILLIS = 50;
  private static final Duration DEFAULT_HOLD = Duration.ofSeconds(5);

  private final GamedayConfig config;
  private @Nullable NodeNetwork network;

  PartitionScenario(GamedayConfig config) {
    this.config = config;
  }

  @Override
  public List<Precondition> checks(InitialState survey) {
    return List.of(
        Precondition.of("network", () -> describe(survey)),
        Precondition.of("addresses", () -> addresses(survey)),
        Continuity.majority(survey));
  }

  private String describe(InitialState survey) {
    String node = Continuity.node(config, survey);
    NodeNetwork found = NodeNetwork.require(node, others(survey));
    network = found;
    return "node " + node + " is the only node on " + found.words();
  }

  private String addresses(InitialState survey) {
    others(survey).forEach(NodeNetwork::ip);
    return "the other nodes are " + String.join(", ", others(survey));
  }

  private NodeNetwork network() {
    if (network == null) {
      throw new IllegalStateException("the preconditions have not been checked");
    }
    return network;
  }

  private List<String> others(InitialState survey) {
    String node = Continuity.node(config, survey);
    return survey.nodes().stream()
        .map(NodeReport::address)
        .filter(address -> !address.equals(node))
        .toList();
  }

  private Duration hold() {
    return config.pause().orElse(DEFAULT_HOLD);
  }

  @Override
  public List<String> plan(InitialState survey) {
    return List.of(
        "write a test key repeatedly with the leader's token",
        "drop all packets between node "
            + Continuity.node(config, survey)
            + " and "
            + String.join(", ", others(survey))
            + ", using an iptables chain on "
            + network().words(),
        "check which node is the Raft leader, and whether the partitioned node reports "
            + "that it has no quorum",
        "remove the chain after " + hold().toMillis() + " ms, and wait for the node to return",
        "check whether '" + survey.holder().candidate() + "' is still the leader");
  }

  @Override
  public void play(GameDayContext stage) throws InterruptedException {
    ElectionView.Holder holder = stage.survey().holder();
    String node = Continuity.node(config, stage.survey());
    ProbeWriter writing = new ProbeWriter(stage, holder);
    if (!writing.once("before the partition")) {
      stage.rule(RuleResult.notJudged("L-3", "no write was acknowledged before the fault"));
      return;
    }
    long fault = System.nanoTime();
    stage.cutter().cut(network(), others(stage.survey()).stream().map(NodeNetwork::ip).toList());
    stage.timeline().add(TimelineEvent.Kind.FAULT, "", 0, "partitioned: node " + node);
    Continuity.awaitWrite(stage, writing, "cutToAcknowledgedWrite", fault);
    CutOff cutOff = new CutOff(stage, node, fault);
    watch(stage, cutOff, fault, writing);
    stage.rule(cutOff.ruling(heal(stage, node)));
    awaitBack(stage, node, writing);
    stage.unavailable().over();
    Continuity.judge(stage, holder);
  }

  /** Looks at the nodes, while writes go on, until the cut has lasted long enough. */
  private void watch(GameDayContext stage, CutOff cutOff, long fault, ProbeWriter writing)
      throws InterruptedException {
    while (System.nanoTime() - fault < hold().toNanos()) {
      cutOff.look(stage.coordinator().nodes());
      boolean unused = writing.once("");
      Thread.sleep(LOOK_MILLIS);
    }
  }

  /** Returns how many packets were dropped. */
  private static long heal(GameDayContext stage, String node) {
    long dropped = stage.cutter().heal().orElse(0);
    String words = "reconnected: node " + node + "; " + dropped + " packets were dropped";
    stage.timeline().add(TimelineEvent.Kind.HEALED, "", 0, words);
    return dropped;
  }

  private void awaitBack(GameDayContext stage, String node, ProbeWriter writing)
      throws InterruptedException {
    long healed = System.nanoTime();
    while (System.nanoTime() - healed < config.patience().toNanos()) {
      boolean unused = writing.once("");
      if (isBack(stage.coordinator().nodes(), node)) {
        stage.measure("healToNodeBack", System.nanoTime() - healed);
        stage
            .timeline()
            .add(TimelineEvent.Kind.NOTE, "", 0, "node " + node + " has rejoined the cluster");
        stage.rule(RuleResult.of("L-2", true, "the partitioned node returned"));
        return;
      }
      Thread.sleep(LOOK_MILLIS);
    }
    stage.rule(RuleResult.of("L-2", false, "the partitioned node did not return"));
  }

  /** In touch with a majority, in the term of the node that leads. */
  private static boolean isBack(List<NodeReport> nodes, String node) {
    Optional<NodeView> leader = InitialState.leader(nodes);
    return nodes.stream()
        .filter(report -> report.address().equals(node))
        .flatMap(report -> report.view().stream())
        .anyMatch(view -> view.quorum() && leader.filter(l -> l.term() == view.term()).isPresent());
  }
}

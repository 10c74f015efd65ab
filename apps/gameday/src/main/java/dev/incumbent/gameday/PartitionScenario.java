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
  public List<Precondition> checks(InitialState initial) {
    return List.of(
        Precondition.of("network", () -> describe(initial)),
        Precondition.of("addresses", () -> addresses(initial)),
        Continuity.majority(initial));
  }

  private String describe(InitialState initial) {
    String node = Continuity.node(config, initial);
    NodeNetwork found = NodeNetwork.require(node, others(initial));
    network = found;
    return "node " + node + " is the only node on " + found.words();
  }

  private String addresses(InitialState initial) {
    others(initial).forEach(NodeNetwork::ip);
    return "the other nodes are " + String.join(", ", others(initial));
  }

  private NodeNetwork network() {
    if (network == null) {
      throw new IllegalStateException("the preconditions have not been checked");
    }
    return network;
  }

  private List<String> others(InitialState initial) {
    String node = Continuity.node(config, initial);
    return initial.nodes().stream()
        .map(NodeReport::address)
        .filter(address -> !address.equals(node))
        .toList();
  }

  private Duration hold() {
    return config.pause().orElse(DEFAULT_HOLD);
  }

  @Override
  public List<String> plan(InitialState initial) {
    return List.of(
        "write a test key repeatedly with the leader's token",
        "drop all packets between node "
            + Continuity.node(config, initial)
            + " and "
            + String.join(", ", others(initial))
            + ", using an iptables chain on "
            + network().words(),
        "check which node is the Raft leader, and whether the partitioned node reports "
            + "that it has no quorum",
        "remove the chain after " + hold().toMillis() + " ms, and wait for the node to return",
        "check whether '" + initial.holder().candidate() + "' is still the leader");
  }

  @Override
  public void play(GameDayContext context) throws InterruptedException {
    ElectionView.Holder holder = context.survey().holder();
    String node = Continuity.node(config, context.survey());
    ProbeWriter writing = new ProbeWriter(context, holder);
    if (!writing.once("before the partition")) {
      context.rule(RuleResult.notJudged("L-3", "no write was acknowledged before the fault"));
      return;
    }
    long fault = System.nanoTime();
    context
        .cutter()
        .cut(network(), others(context.survey()).stream().map(NodeNetwork::ip).toList());
    context.timeline().add(TimelineEvent.Kind.FAULT, "", 0, "partitioned: node " + node);
    Continuity.awaitWrite(context, writing, "cutToAcknowledgedWrite", fault);
    CutOff cutOff = new CutOff(context, node, fault);
    watch(context, cutOff, fault, writing);
    context.rule(cutOff.ruling(heal(context, node)));
    awaitBack(context, node, writing);
    context.unavailable().over();
    Continuity.judge(context, holder);
  }

  /** Looks at the nodes, while writes go on, until the cut has lasted long enough. */
  private void watch(GameDayContext context, CutOff cutOff, long fault, ProbeWriter writing)
      throws InterruptedException {
    while (System.nanoTime() - fault < hold().toNanos()) {
      cutOff.look(context.coordinator().nodes());
      boolean unused = writing.once("");
      Thread.sleep(LOOK_MILLIS);
    }
  }

  /** Returns how many packets were dropped. */
  private static long heal(GameDayContext context, String node) {
    long dropped = context.cutter().heal().orElse(0);
    String words = "reconnected: node " + node + "; " + dropped + " packets were dropped";
    context.timeline().add(TimelineEvent.Kind.HEALED, "", 0, words);
    return dropped;
  }

  private void awaitBack(GameDayContext context, String node, ProbeWriter writing)
      throws InterruptedException {
    long healed = System.nanoTime();
    while (System.nanoTime() - healed < config.patience().toNanos()) {
      boolean unused = writing.once("");
      if (isBack(context.coordinator().nodes(), node)) {
        context.measure("healToNodeBack", System.nanoTime() - healed);
        context
            .timeline()
            .add(TimelineEvent.Kind.NOTE, "", 0, "node " + node + " has rejoined the cluster");
        context.rule(RuleResult.of("L-2", true, "the partitioned node returned"));
        return;
      }
      Thread.sleep(LOOK_MILLIS);
    }
    context.rule(RuleResult.of("L-2", false, "the partitioned node did not return"));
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

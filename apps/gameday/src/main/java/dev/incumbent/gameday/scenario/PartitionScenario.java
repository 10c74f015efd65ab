package dev.incumbent.gameday.scenario;

import dev.incumbent.election.ElectionView;
import dev.incumbent.election.NodeReport;
import dev.incumbent.gameday.check.Precondition;
import dev.incumbent.gameday.check.RuleResult;
import dev.incumbent.gameday.config.GamedayConfig;
import dev.incumbent.gameday.fault.NodeNetwork;
import dev.incumbent.gameday.observation.CoordinatorCalls;
import dev.incumbent.gameday.observation.InitialState;
import dev.incumbent.gameday.observation.TimelineEvent;
import dev.incumbent.session.NodeView;
import dev.incumbent.threads.internal.Daemon;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * {@code partition}: isolates a coordinator node, by default the Raft leader, from the other nodes
 * only. Clients still reach it, and it must not serve them (S-10). The others elect a Raft leader,
 * leaderships continue (L-3), and the node returns.
 *
 * <p>A real host loses only its Raft traffic, because the game day, candidates and other services
 * share it with the node. A host of {@code dev --hosts} loses all traffic with the other hosts.
 */
final class PartitionScenario implements ScenarioRun {
  private static final long POLL_MILLIS = 50;
  private static final Duration DEFAULT_DURATION = Duration.ofSeconds(5);

  private final GamedayConfig config;
  private @Nullable NodeNetwork network;
  private List<String> matches = List.of();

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
    return "node " + node + " is the only node on " + found.description();
  }

  private String addresses(InitialState initial) {
    if (network != null) {
      String node = Continuity.node(config, initial);
      matches =
          network.devHost()
              ? NodeNetwork.allTraffic(others(initial))
              : NodeNetwork.raftTraffic(node, config.runner().raftAddresses());
    }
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

  private Duration duration() {
    return config.pause().orElse(DEFAULT_DURATION);
  }

  @Override
  public List<String> plan(InitialState initial) {
    return List.of(
        "write a test key repeatedly with the leader's token",
        (network().devHost() ? "drop all packets" : "drop the Raft traffic")
            + " between node "
            + Continuity.node(config, initial)
            + " and "
            + String.join(", ", others(initial))
            + ", using an iptables chain on "
            + network().description(),
        "check which node is the Raft leader, and whether the partitioned node reports "
            + "that it has no quorum",
        "remove the chain after " + duration().toMillis() + " ms, and wait for the node to return",
        "check whether '" + initial.holder().candidate() + "' is still the leader");
  }

  @Override
  public void play(GameDayContext context) throws InterruptedException {
    ElectionView.Holder holder = context.initial().holder();
    String node = Continuity.node(config, context.initial());
    ProbeWriter probe = new ProbeWriter(context, holder);
    if (!probe.write("before the partition")) {
      context.rule(RuleResult.notJudged("L-3", "no write was acknowledged before the fault"));
      return;
    }
    long fault = System.nanoTime();
    context.cutter().cut(network(), matches, duration());
    context.timeline().add(TimelineEvent.Kind.FAULT, "", 0, "partitioned: node " + node);
    PartitionObserver observer = new PartitionObserver(context, node, fault);
    // A write can block for longer than the partition lasts, so another thread polls the nodes.
    CompletableFuture<Long> dropped =
        CompletableFuture.supplyAsync(
            () -> watch(context, observer, node),
            task -> Daemon.keepingAlive("incumbent-gameday-partition", task).start());
    Continuity.awaitWrite(context, probe, "cutToAcknowledgedWrite", fault);
    if (!context.cutter().isCut()) {
      context.rule(
          RuleResult.notJudged("L-2", "the partition ended before a write: raise --pause"));
    }
    while (!dropped.isDone()) {
      var _ = probe.write("");
      Thread.sleep(POLL_MILLIS);
    }
    context.rule(observer.result(CoordinatorCalls.await(dropped)));
    awaitRejoin(context, node, probe);
    context.unavailable().finish();
    Continuity.check(context, holder);
  }

  /** Polls the nodes until the partition ends, and returns how many packets it dropped. */
  private static long watch(GameDayContext context, PartitionObserver observer, String node) {
    // A report counts only if the partition outlasted it.
    long cut = System.nanoTime();
    long requested = cut;
    List<NodeReport> nodes = context.coordinator().nodes();
    while (context.cutter().isCut()) {
      observer.update(nodes, requested - cut);
      LockSupport.parkNanos(POLL_MILLIS * 1_000_000);
      requested = System.nanoTime();
      nodes = context.coordinator().nodes();
    }
    OptionalLong dropped = context.cutter().heal();
    // After an abort, the rollback has healed the partition and reported that.
    if (dropped.isPresent()) {
      String detail =
          "reconnected: node " + node + "; " + dropped.getAsLong() + " packets were dropped";
      context.timeline().add(TimelineEvent.Kind.HEALED, "", 0, detail);
    }
    return dropped.orElse(0);
  }

  private void awaitRejoin(GameDayContext context, String node, ProbeWriter probe)
      throws InterruptedException {
    long healed = System.nanoTime();
    while (System.nanoTime() - healed < config.timeout().toNanos()) {
      var _ = probe.write("");
      if (hasRejoined(context.coordinator().nodes(), node)) {
        context.measure("healToNodeBack", System.nanoTime() - healed);
        context
            .timeline()
            .add(TimelineEvent.Kind.NOTE, "", 0, "node " + node + " has rejoined the cluster");
        context.rule(RuleResult.of("L-2", true, "the partitioned node returned"));
        return;
      }
      Thread.sleep(POLL_MILLIS);
    }
    context.rule(RuleResult.of("L-2", false, "the partitioned node did not return"));
  }

  /** Whether the node has a quorum and is in the Raft leader's term. */
  private static boolean hasRejoined(List<NodeReport> nodes, String node) {
    Optional<NodeView> leader = InitialState.leader(nodes);
    return nodes.stream()
        .filter(report -> report.address().equals(node))
        .flatMap(report -> report.view().stream())
        .anyMatch(view -> view.quorum() && leader.filter(l -> l.term() == view.term()).isPresent());
  }
}

package dev.incumbent.shards;

import static dev.incumbent.shards.VirtualTime.MILLI;
import static dev.incumbent.shards.VirtualTime.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.EndReason;
import dev.incumbent.election.StopSignal;
import dev.incumbent.shards.ModelElections.Election;
import dev.incumbent.shards.ModelElections.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs production members against {@link ModelElections} in virtual time: first under random
 * faults, deployments and operator actions, then through one calm change of each kind. H-1 and H-3
 * are checked whenever work starts or is released, and H-2 and H-4 in the calm part. {@link
 * ModelHooks} checks H-6.
 */
final class ShardSimulation {
  /** Longer than a member stays out after failures. */
  private static final long SETTLE_NANOS = 20 * 60 * SECOND;

  private static final int MAX_MEMBERS = 6;
  private static final int[] COUNTS = {1, 2, 3, 5, 8, 12, 30};

  final VirtualTime time;
  final ModelElections elections;
  private final List<ModelProcess> processes = new ArrayList<>();
  private final List<String> trace = new ArrayList<>();
  private final long seed;
  private long ttl;
  private int count;
  int starts;

  /** These apply to the members that start from now on. */
  String address = "";

  Duration rebalanceDelay = Duration.ZERO;
  BooleanSupplier hasHooks = () -> false;
  private boolean faultsHooks;

  ShardSimulation(long seed) {
    this.seed = seed;
    time = new VirtualTime(seed);
    elections = new ModelElections(time, Kind.values()[(int) (seed % Kind.values().length)]);
    ttl = (elections.kind == Kind.BILLED_STORE ? 30 : 5 + 5 * time.random.nextInt(3)) * SECOND;
    count = COUNTS[time.random.nextInt(COUNTS.length)];
  }

  ShardSimulation(Kind kind, int count, long ttl) {
    this(kind.ordinal());
    this.count = count;
    this.ttl = ttl;
  }

  /** Gives most members hooks, which are slow or fail at times, and half the runs a delay. */
  ShardSimulation withHooks() {
    faultsHooks = true;
    hasHooks = () -> time.random.nextInt(4) > 0;
    rebalanceDelay = Duration.ofSeconds(time.random.nextBoolean() ? 0 : 8);
    return this;
  }

  int lateCloses() {
    return processes.stream().flatMap(it -> it.hooks.stream()).mapToInt(it -> it.lateCloses).sum();
  }

  void run() {
    try {
      for (int i = time.random.nextInt(3); i >= 0; i--) {
        start();
      }
      for (int i = 0; i < 30; i++) {
        time.pass(time.upTo(time.random.nextBoolean() ? ttl : 2 * SECOND));
        injectFault();
        if (faultsHooks && !live().isEmpty()) {
          apply("change the hooks of", pick(live()), it -> it.hooks.ifPresent(this::injectFault));
        }
      }
      heal();
      joinAndDrain();
      repairCrash();
      leaveShardsOfFailingMember();
      reportUnownedShard();
    } catch (AssertionError | RuntimeException e) {
      List<String> last = trace.subList(Math.max(0, trace.size() - 25), trace.size());
      throw new AssertionError(
          "%s%nat %d ms on %s; repeat with -Dshards.seed=%d%n%s"
              .formatted(
                  e.getMessage(),
                  time.now() / MILLI,
                  elections.kind,
                  seed,
                  String.join("\n", last)),
          e);
    }
  }

  ModelProcess start() {
    Optional<ModelHooks> hooks =
        Optional.of(new ModelHooks(time)).filter(_ -> hasHooks.getAsBoolean());
    ShardConfig config =
        new ShardConfig(
            "g",
            count,
            OptionalInt.empty(),
            ShardConfig.memberName("m", processes.size(), count),
            address,
            4,
            Duration.ofSeconds(1),
            Duration.ofSeconds(20),
            rebalanceDelay,
            hooks.map(it -> it::open),
            hooks.map(it -> it::close),
            () -> false);
    ModelProcess process =
        new ModelProcess(time, elections, config, ttl, hooks, it -> started(config, it));
    processes.add(process);
    note("start", process);
    return process;
  }

  private void started(ShardConfig config, Shard shard) {
    starts++;
    time.check(
        shard.leadership().election().value().equals(config.shardElection(shard.number())),
        "H-1: work started under another election");
    boolean leasesOverlap = elections.kind != Kind.CLUSTER;
    for (ModelProcess other : processes) {
      for (Shard running : other.working) {
        if (((ModelCandidacy.Lease) running.leadership()).isValid()) {
          String both = config.member() + " starts while " + other.config.member() + " works";
          time.check(other.config.count() == config.count(), "H-3: " + both);
          time.check(
              running.number() != shard.number()
                  || (leasesOverlap
                      && !running.leadership().token().equals(shard.leadership().token())),
              "H-1: " + both);
        }
      }
    }
  }

  private void injectFault() {
    List<ModelProcess> live = live();
    if (live.isEmpty()) {
      start();
      return;
    }
    ModelProcess victim = pick(live);
    long nanos = time.upTo(3 * ttl);
    switch (time.random.nextInt(11)) {
      case 0 -> apply("crash", victim, ModelProcess::crash);
      case 1 -> apply("pause", victim, it -> it.pause(nanos));
      case 2 -> apply("reset the connection of", victim, it -> it.cut(nanos));
      case 3 -> apply("slow down", victim, it -> it.slowDown(nanos));
      case 4 -> apply("drain", victim, ModelProcess::drainAndExit);
      case 5 -> apply("slow work in", victim, it -> it.maxReturnNanos = time.upTo(15 * SECOND));
      case 6 -> apply("failing work in", victim, it -> it.workFails = time.random.nextInt(3) == 0);
      case 7 -> deploy();
      case 8, 9 -> operate();
      default -> {
        if (live.size() < MAX_MEMBERS) {
          start();
        }
      }
    }
  }

  private void injectFault(ModelHooks hooks) {
    switch (time.random.nextInt(6)) {
      case 0 -> hooks.maxOpenNanos = time.upTo(30 * SECOND);
      case 1 -> hooks.maxCloseNanos = time.upTo(30 * SECOND);
      case 2 -> hooks.openFails = true;
      case 3 -> hooks.closeFails = true;
      default -> hooks.heal();
    }
  }

  /** Starts a member with another count. The old ones go in any way, or stay for now. */
  private void deploy() {
    List<ModelProcess> old = live();
    count = COUNTS[time.random.nextInt(COUNTS.length)];
    boolean startsFirst = time.random.nextBoolean();
    if (startsFirst) {
      start();
      time.pass(time.upTo(ttl));
    }
    for (ModelProcess process : old) {
      switch (time.random.nextInt(7)) {
        case 0 -> apply("crash", process, ModelProcess::crash);
        case 1 -> apply("reset the connection of", process, it -> it.cut(time.upTo(3 * ttl)));
        case 2 -> slotsOf(process).forEach(this::revoke);
        case 3 -> apply("pause", process, it -> it.pause(time.upTo(4 * ttl)));
        case 4 -> releaseSlotFirst(process);
        default -> apply("drain", process, ModelProcess::drainAndExit);
      }
    }
    if (!startsFirst) {
      time.pass(time.upTo(2 * SECOND));
      start();
    }
    time.pass(time.upTo(2 * ttl));
  }

  /** The slot ends cleanly, while the shards' work takes its time to return. */
  void releaseSlotFirst(ModelProcess process) {
    note("release the slot of", process);
    process.maxReturnNanos = 15 * SECOND;
    for (Election slot : slotsOf(process)) {
      slot.pause(true);
      process.receive(slot.holder::stopWork);
      time.later(3 * ttl, () -> slot.pause(false));
    }
  }

  private List<Election> slotsOf(ModelProcess process) {
    return elections.all("g/member/").stream()
        .filter(it -> it.holder != null && it.holder.process == process)
        .toList();
  }

  private void operate() {
    List<Election> held =
        elections.all(time.random.nextBoolean() ? "g/member/" : "g/shard/").stream()
            .filter(it -> it.holder != null)
            .toList();
    if (held.isEmpty()) {
      return;
    }
    Election election = pick(held);
    ModelCandidacy holder = election.holder;
    int action = time.random.nextInt(3);
    if (holder.process.isDead) {
      note("confirm-dead " + election.name, holder.process);
      election.end(EndReason.CONFIRMED_DEAD, "");
    } else if (action == 0) {
      revoke(election);
    } else if (action == 1) {
      apply("hand over " + election.name, holder.process, it -> it.receive(holder::stopWork));
    } else {
      note("pause " + election.name, holder.process);
      election.pause(true);
      time.later(time.upTo(3 * ttl), () -> election.pause(false));
    }
  }

  /** Without suspicion, the holder is asked to stop, and the election waits for its release. */
  private void revoke(Election election) {
    ModelCandidacy holder = election.holder;
    note("revoke " + election.name, holder.process);
    if (elections.kind == Kind.CLUSTER) {
      holder.process.receive(holder::stopWork);
    } else {
      election.end(EndReason.REVOKED, "");
    }
  }

  /** Completes the last deployment, and waits until no member avoids shards any more. */
  private void heal() {
    for (ModelProcess process : live()) {
      process.workFails = false;
      process.hooks.ifPresent(ModelHooks::heal);
      process.maxReturnNanos = 20 * MILLI;
      if (process.config.count() != count) {
        apply("drain", process, ModelProcess::drainAndExit);
      }
    }
    while (live().size() < 2) {
      start();
    }
    time.pass(5 * ttl + (faultsHooks ? 80 : 40) * SECOND);
    await("H-2: balance after the faults", SETTLE_NANOS, () -> isBalanced() && allAreActive());
  }

  private boolean allAreActive() {
    return live().stream()
        .flatMap(it -> slotsOf(it).stream())
        .allMatch(it -> it.holder.storedMetadata.toUtf8().contains("state=active"));
  }

  void joinAndDrain() {
    processes.forEach(it -> it.stops.clear());
    int before = starts;
    start();
    await("H-2: balance after a join", 20 * SECOND, this::isBalanced);
    assertThat(starts - before).as("H-2: moves of a join").isEqualTo(count / live().size());

    before = starts;
    ModelProcess leaver = pick(live());
    int owned = serving(leaver).cardinality();
    apply("drain", leaver, ModelProcess::drainAndExit);
    await("H-2: balance after a drain", 20 * SECOND, () -> leaver.isDead && isBalanced());
    assertThat(starts - before).as("H-2: moves of a drain").isEqualTo(owned);
    assertThat(processes.stream().flatMap(it -> it.stops.stream()))
        .as("H-2: why work was stopped")
        .allMatch(StopSignal.Cause.HANDOVER::equals);
  }

  void repairCrash() {
    time.pass(3 * SECOND);
    apply("crash", pick(live()), ModelProcess::crash);
    if (elections.kind == Kind.FAST_FAILOVER) {
      apply("delay the survivor", pick(live()), it -> it.pause(time.upTo(SECOND / 2)));
    }
    long limitNanos =
        switch (elections.kind) {
          case FENCED_CLUSTER, FAST_FAILOVER -> 3 * SECOND;
          case CLUSTER, STORE -> ttl + SECOND;
          case BILLED_STORE -> 2 * ttl + 3 * SECOND;
        };
    await("the repair of a crash", limitNanos, () -> served(live()) == count);
    await("H-2: balance after a crash", 2 * ttl + rebalanceDelay.toNanos(), this::isBalanced);
  }

  private void leaveShardsOfFailingMember() {
    List<ModelProcess> healthy = live();
    ModelProcess failing = start();
    failing.workFails = true;
    time.pass(30 * SECOND + rebalanceDelay.toNanos());
    assertThat(served(healthy)).as("H-4: shards that healthy members serve").isEqualTo(count);
    apply("drain", failing, ModelProcess::drainAndExit);
    await("H-2: balance without a failing member", 30 * SECOND, this::isBalanced);
  }

  private void reportUnownedShard() {
    Election shard = elections.election("g/shard/0");
    live().forEach(it -> it.log.clear());
    shard.pause(true);
    revoke(shard);
    time.pass(3 * ttl + 2 * ttl / 5 + 3 * SECOND);
    for (ModelProcess process : live()) {
      assertThat(process.log).as("H-4: the log").anyMatch(it -> it.contains("have had no owner"));
      assertThat(process.member.status().longestUnowned().toNanos()).isGreaterThan(3 * ttl);
    }
    shard.pause(false);
    await("H-4: an owner after the pause", 2 * ttl, () -> served(live()) == count);
  }

  void await(String what, long limitNanos, BooleanSupplier condition) {
    if (!time.passUntil(limitNanos, condition)) {
      throw new AssertionError(
          what
              + " did not come: "
              + live().stream()
                  .map(it -> it.config.member() + " " + serving(it) + " " + it.member.status())
                  .toList());
    }
  }

  boolean isBalanced() {
    List<ModelProcess> live = live();
    IntSummaryStatistics loads =
        live.stream().mapToInt(it -> serving(it).cardinality()).summaryStatistics();
    return served(live) == count
        && loads.getSum() == count
        && loads.getMax() - loads.getMin() <= 1
        && live.stream()
            .map(it -> it.member.status())
            .allMatch(it -> it.members() == live.size() && it.unowned() == 0);
  }

  static int served(List<ModelProcess> members) {
    BitSet shards = new BitSet();
    members.forEach(it -> shards.or(serving(it)));
    return shards.cardinality();
  }

  static BitSet serving(ModelProcess process) {
    return process.member.candidacies().serving();
  }

  private List<ModelProcess> live() {
    return processes.stream().filter(it -> !it.isDead && !it.isLeaving).toList();
  }

  void change(int newCount, long newTtl) {
    count = newCount;
    ttl = newTtl;
  }

  private <T> T pick(List<T> values) {
    return values.get(time.random.nextInt(values.size()));
  }

  private void apply(String what, ModelProcess process, Consumer<ModelProcess> fault) {
    note(what, process);
    fault.accept(process);
  }

  private void note(String what, ModelProcess process) {
    trace.add(time.now() / MILLI + " ms: " + what + " " + process.config.member());
  }
}

package dev.incumbent.lab.faults.fault;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Host;
import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.machine.Directories;
import dev.incumbent.lab.faults.machine.HostTraffic;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;

/**
 * Disrupts the cluster while a node is removed and added again with an empty directory (S-12).
 * Either an operator does both, or the node loses its disk and the leader replaces it. Afterwards
 * the change must complete: by repeating the command in the first case, and by itself in the
 * second.
 *
 * <p>Syncs are slowed down until the disruption, so that each phase lasts long enough to be hit.
 */
record MemberChangeFault(Disruption disruption, Phase phase) implements DiskFault {
  private static final String ENTERED_JOINT = "entered the joint configuration";
  private static final String LEFT_JOINT = "left the joint configuration";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int SYNC_MILLIS = 200;
  private static final int NOT_A_MEMBER = 1;

  /** The fault to inject during the change. */
  enum Disruption {
    CRASH,
    PARTITION,
    POWER_LOSS
  }

  /** The phase of the change in which it is injected. */
  enum Phase {
    /** The new node was admitted, and does not vote yet. */
    CATCH_UP,

    /** A follower has received a joint configuration. */
    JOINT
  }

  private enum Change {
    ADD,
    LOST_DISK,
    REMOVE
  }

  /** Undoes a disruption and returns its evidence. */
  private interface Undo {
    String run() throws InterruptedException;
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    Change change = Change.values()[random.nextInt(phase == Phase.JOINT ? 3 : 2)];
    LabProcess subject = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    Optional<PowerLossFault.TrackedNodes> power = prepare(cluster, subject, change);
    cluster.awaitWrite(TIMEOUT);
    LabProcess victim =
        random.nextBoolean()
            ? cluster.raftLeader()
            : cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    long jointBefore = count(cluster.nodes(), ENTERED_JOINT);
    cluster.nodes().forEach(node -> node.shim().delaySyncs(SYNC_MILLIS));
    var _ = HostTraffic.clearFilters(subject.host());
    if (change == Change.ADD) {
      awaitWaitingToJoin(subject);
    }
    Optional<ChildProcess> command =
        change == Change.LOST_DISK
            ? Optional.empty()
            : Optional.of(
                cluster.startMemberCommand(change == Change.ADD ? "add" : "remove", subject));
    boolean reached =
        await(() ->
            phase == Phase.JOINT
                ? count(cluster.nodes(), ENTERED_JOINT) > jointBefore
                : subject.stderr().contains("admitted to cluster"));
    Thread.sleep(random.nextInt(phase == Phase.JOINT ? SYNC_MILLIS : 10 * SYNC_MILLIS));
    Undo undo =
        power.isPresent() ? cutPower(cluster, power.get()) : crashOrIsolate(cluster, victim);
    long joint = count(cluster.nodes(), ENTERED_JOINT) - count(cluster.nodes(), LEFT_JOINT);
    cluster.nodes().forEach(node -> node.shim().delaySyncs(0));
    String target =
        "%s, during %s of %s"
            .formatted(
                power.isPresent() ? "all nodes" : victim,
                change.name().toLowerCase(Locale.ROOT).replace('_', ' '),
                subject);
    return new Disrupted(
        cluster,
        subject,
        change,
        command,
        undo,
        target,
        reached ? joint + " nodes were in the joint state" : "");
  }

  /** Does everything that precedes the change. */
  private Optional<PowerLossFault.TrackedNodes> prepare(
      LabCluster cluster, LabProcess subject, Change change) throws InterruptedException {
    if (change == Change.ADD) {
      remove(cluster, subject);
      restartEmpty(cluster, subject);
    } else if (change == Change.LOST_DISK) {
      // Isolate the node until the disruption is ready, or the leader could replace it too early.
      HostTraffic.dropRandomly(subject.host(), 1);
      restartEmpty(cluster, subject);
    }
    if (disruption != Disruption.POWER_LOSS) {
      return Optional.empty();
    }
    PowerLossFault.TrackedNodes power = PowerLossFault.trackSyncs(cluster);
    for (LabProcess node : PartitionFault.others(cluster.nodes(), List.of(subject))) {
      node.awaitReady();
    }
    return Optional.of(power);
  }

  private Undo crashOrIsolate(LabCluster cluster, LabProcess victim) throws InterruptedException {
    if (disruption == Disruption.CRASH) {
      int code = victim.crash();
      return () -> {
        victim.restart();
        return "ended with " + code;
      };
    }
    List<Host> others =
        PartitionFault.others(cluster.nodes(), List.of(victim)).stream()
            .map(LabProcess::host)
            .toList();
    others.forEach(other -> HostTraffic.dropFrom(victim.host(), other));
    others.forEach(other -> HostTraffic.dropFrom(other, victim.host()));
    return new FilteredHosts("", cluster.nodes().stream().map(LabProcess::host).toList(), "dropped")
        ::heal;
  }

  private static Undo cutPower(LabCluster cluster, PowerLossFault.TrackedNodes power)
      throws InterruptedException {
    String evidence = power.cutPower();
    return () -> {
      cluster.nodes().forEach(LabProcess::restart);
      return evidence;
    };
  }

  private static long count(List<LabProcess> nodes, String text) {
    return nodes.stream()
        .flatMap(node -> node.stderr().lines())
        .filter(line -> line.contains(text))
        .count();
  }

  private static boolean await(BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline >= 0) {
        return false;
      }
      Thread.sleep(10);
    }
    return true;
  }

  private static void remove(LabCluster cluster, LabProcess node) throws InterruptedException {
    retryUntilDone(cluster, "remove", node);
    if (node.awaitExit(TIMEOUT).isEmpty()) {
      throw new IllegalStateException(node + " was removed, but did not stop");
    }
  }

  private static void restartEmpty(LabCluster cluster, LabProcess node)
      throws InterruptedException {
    if (node.process().isAlive()) {
      node.crash();
    }
    Directories.delete(cluster.dataDirectory(node.host()));
    Directories.create(cluster.dataDirectory(node.host()));
    node.options().add("--join");
    node.restart();
  }

  private static void awaitWaitingToJoin(LabProcess node) throws InterruptedException {
    if (!await(() -> node.stderr().contains("waiting to join"))) {
      throw new IllegalStateException(node + " does not wait to join: " + node.stderr());
    }
  }

  /** Runs the command until the change is done, as an operator would. */
  static void retryUntilDone(LabCluster cluster, String action, LabProcess node)
      throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (System.nanoTime() - deadline < 0) {
      ChildProcess command = cluster.startMemberCommand(action, node);
      if (command.awaitEnd(TIMEOUT)
          && (command.exitCode() == 0
              || (action.equals("remove") && command.exitCode() == NOT_A_MEMBER))) {
        return;
      }
    }
    throw new IllegalStateException("'member " + action + "' of " + node + " does not succeed");
  }

  private record Disrupted(
      LabCluster labCluster,
      LabProcess subject,
      Change change,
      Optional<ChildProcess> command,
      Undo undo,
      String target,
      String timing)
      implements Injected {
    @Override
    public String heal() throws InterruptedException {
      String evidence = undo.run();
      if (command.isPresent() && !command.get().awaitEnd(TIMEOUT)) {
        throw new IllegalStateException("'member' did not end: " + target);
      }
      if (change == Change.REMOVE) {
        remove(labCluster, subject);
        restartEmpty(labCluster, subject);
      }
      if (change != Change.LOST_DISK) {
        retryUntilDone(labCluster, "add", subject);
      }
      for (LabProcess node : labCluster.nodes()) {
        node.awaitReady();
      }
      subject.options().clear();
      return evidence.isEmpty() || timing.isEmpty()
          ? ""
          : evidence + "; " + timing + "; the change completed";
    }
  }
}

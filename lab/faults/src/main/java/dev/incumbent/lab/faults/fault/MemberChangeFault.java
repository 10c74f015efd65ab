package dev.incumbent.lab.faults.fault;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Host;
import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.machine.Folders;
import dev.incumbent.lab.faults.machine.HostTraffic;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;

/**
 * Strikes while a node is removed and added again with an empty directory (S-12). Either an
 * operator does both, or the node loses its disk and the leader replaces it. Afterwards the change
 * must complete: by itself in the second case, by repeating the command in the first.
 *
 * <p>Syncs are slowed down until the strike, so that each phase lasts long enough to be hit.
 */
record MemberChangeFault(Strike strike, Moment moment) implements DiskFault {
  private static final String ENTERED = "entered the joint configuration";
  private static final String LEFT = "left the joint configuration";
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int SYNC_MILLIS = 200;
  private static final int NOT_A_MEMBER = 1;

  /** What happens. */
  enum Strike {
    CRASH,
    PARTITION,
    POWER_LOSS
  }

  /** When it happens. */
  enum Moment {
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

  /** Undoes a strike; returns the evidence of it. */
  private interface Undo {
    String run() throws InterruptedException;
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    Change change = Change.values()[random.nextInt(moment == Moment.JOINT ? 3 : 2)];
    LabProcess subject = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    Optional<PowerLossFault.Powered> power = prepare(cluster, subject, change);
    cluster.awaitWrite(PATIENCE);
    LabProcess victim =
        random.nextBoolean()
            ? cluster.raftLeader()
            : cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    long jointBefore = count(cluster.nodes(), ENTERED);
    cluster.nodes().forEach(node -> node.bend().delaySyncs(SYNC_MILLIS));
    var unused = HostTraffic.unfilter(subject.host());
    if (change == Change.ADD) {
      awaitWaiting(subject);
    }
    Optional<ChildProcess> command =
        change == Change.LOST_DISK
            ? Optional.empty()
            : Optional.of(
                cluster.startMemberCommand(change == Change.ADD ? "add" : "remove", subject));
    boolean reached =
        await(
            () ->
                moment == Moment.JOINT
                    ? count(cluster.nodes(), ENTERED) > jointBefore
                    : subject.said().contains("admitted to cluster"));
    Thread.sleep(random.nextInt(moment == Moment.JOINT ? SYNC_MILLIS : 10 * SYNC_MILLIS));
    Undo undo = power.isPresent() ? cutPower(cluster, power.get()) : strikeOne(cluster, victim);
    long joint = count(cluster.nodes(), ENTERED) - count(cluster.nodes(), LEFT);
    cluster.nodes().forEach(node -> node.bend().delaySyncs(0));
    String target =
        "%s, during %s of %s"
            .formatted(
                power.isPresent() ? "all nodes" : victim,
                change.name().toLowerCase(Locale.ROOT).replace('_', ' '),
                subject);
    return new Struck(
        cluster,
        subject,
        change,
        command,
        undo,
        target,
        reached ? joint + " nodes were in the joint state" : "");
  }

  /** Does everything that precedes the change. */
  private Optional<PowerLossFault.Powered> prepare(
      LabCluster cluster, LabProcess subject, Change change) throws InterruptedException {
    if (change == Change.ADD) {
      remove(cluster, subject);
      restartEmpty(cluster, subject);
    } else if (change == Change.LOST_DISK) {
      // Until the strike is ready, or the leader could replace the node too early.
      HostTraffic.lossy(subject.host(), 1);
      restartEmpty(cluster, subject);
    }
    if (strike != Strike.POWER_LOSS) {
      return Optional.empty();
    }
    PowerLossFault.Powered power = PowerLossFault.follow(cluster);
    for (LabProcess node : PartitionFault.others(cluster.nodes(), List.of(subject))) {
      node.awaitReady();
    }
    return Optional.of(power);
  }

  private Undo strikeOne(LabCluster cluster, LabProcess victim) throws InterruptedException {
    if (strike == Strike.CRASH) {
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
    others.forEach(other -> HostTraffic.deafTo(victim.host(), other));
    others.forEach(other -> HostTraffic.deafTo(other, victim.host()));
    return new FilteredHosts("", cluster.nodes().stream().map(LabProcess::host).toList(), "dropped")
        ::heal;
  }

  private static Undo cutPower(LabCluster cluster, PowerLossFault.Powered power)
      throws InterruptedException {
    String evidence = power.cut();
    return () -> {
      cluster.nodes().forEach(LabProcess::restart);
      return evidence;
    };
  }

  private static long count(List<LabProcess> nodes, String text) {
    return nodes.stream()
        .flatMap(node -> node.said().lines())
        .filter(line -> line.contains(text))
        .count();
  }

  private static boolean await(BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline >= 0) {
        return false;
      }
      Thread.sleep(10);
    }
    return true;
  }

  private static void remove(LabCluster cluster, LabProcess node) throws InterruptedException {
    repeat(cluster, "remove", node);
    if (node.findEnding(PATIENCE).isEmpty()) {
      throw new IllegalStateException(node + " was removed, but did not stop");
    }
  }

  private static void restartEmpty(LabCluster cluster, LabProcess node)
      throws InterruptedException {
    if (node.process().isAlive()) {
      node.crash();
    }
    Folders.delete(cluster.dataFolder(node.host()));
    Folders.make(cluster.dataFolder(node.host()));
    node.options().add("--join");
    node.restart();
  }

  private static void awaitWaiting(LabProcess node) throws InterruptedException {
    if (!await(() -> node.said().contains("waiting to join"))) {
      throw new IllegalStateException(node + " does not wait to join: " + node.said());
    }
  }

  /** Runs the command until the change is done, as an operator would. */
  private static void repeat(LabCluster cluster, String action, LabProcess node)
      throws InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (System.nanoTime() - deadline < 0) {
      ChildProcess command = cluster.startMemberCommand(action, node);
      if (command.awaitEnd(PATIENCE)
          && (command.exitCode() == 0
              || (action.equals("remove") && command.exitCode() == NOT_A_MEMBER))) {
        return;
      }
    }
    throw new IllegalStateException("'member " + action + "' of " + node + " does not succeed");
  }

  private record Struck(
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
      if (command.isPresent() && !command.get().awaitEnd(PATIENCE)) {
        throw new IllegalStateException("'member' did not end: " + target);
      }
      if (change == Change.REMOVE) {
        remove(labCluster, subject);
        restartEmpty(labCluster, subject);
      }
      if (change != Change.LOST_DISK) {
        repeat(labCluster, "add", subject);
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

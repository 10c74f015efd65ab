package dev.incumbent.lab.faults.fault;

import dev.incumbent.hosts.Host;
import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.machine.HostTraffic;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Partitions the network with one-way cuts, at each of which the receiver drops packets. */
record PartitionFault(Shape shape) implements Fault {
  /** Drops the packets from one host to another. */
  record Cut(Host from, Host to) {}

  /** Chooses the cuts of a partition. */
  @FunctionalInterface
  interface Shape {
    Split choose(LabCluster cluster, Random random) throws InterruptedException;
  }

  /**
   * A partition's cuts, with a description for the report.
   *
   * @param affected the candidates that may lose their leaderships, or {@code *} for all
   */
  record Split(String description, List<Cut> cuts, List<String> affected) {
    Split(String description, List<Cut> cuts) {
      this(description, cuts, List.of("*"));
    }

    Split affecting(LabProcess... candidates) {
      return new Split(description, cuts, Stream.of(candidates).map(LabProcess::toString).toList());
    }
  }

  @Override
  public Layer layer() {
    return Layer.NETWORK;
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    Split split = shape.choose(cluster, random);
    split.cuts().forEach(cut -> HostTraffic.dropFrom(cut.to(), cut.from()));
    return new FilteredHosts(
        split.description(),
        split.cuts().stream().map(Cut::to).distinct().toList(),
        "dropped",
        split.affected());
  }

  /** Isolates the Raft leader. */
  static Split isolatedLeader(LabCluster cluster, Random random) throws InterruptedException {
    LabProcess leader = cluster.raftLeader();
    return split(List.of(leader), others(cluster.members(), List.of(leader))).affecting();
  }

  /** Splits the nodes into a minority and a majority, and puts each client on a random side. */
  static Split halves(LabCluster cluster, Random random) throws InterruptedException {
    List<LabProcess> minority =
        new ArrayList<>(cluster.followers().subList(0, cluster.nodes().size() / 2));
    for (LabProcess candidate : cluster.clients()) {
      if (random.nextBoolean()) {
        minority.add(candidate);
      }
    }
    return split(minority, others(cluster.members(), minority));
  }

  /** Isolates the Raft leader together with the leading candidate. */
  static Split minority(LabCluster cluster, Random random) throws InterruptedException {
    List<LabProcess> together = List.of(cluster.raftLeader(), cluster.leader());
    return split(together, others(cluster.members(), together)).affecting(together.get(1));
  }

  /** Drops either all incoming or all outgoing packets of the Raft leader. */
  static Split oneWay(LabCluster cluster, Random random) throws InterruptedException {
    LabProcess leader = cluster.raftLeader();
    boolean dropsIncoming = random.nextBoolean();
    List<Cut> cuts = new ArrayList<>();
    for (LabProcess other : others(cluster.members(), List.of(leader))) {
      cuts.add(
          dropsIncoming
              ? new Cut(other.host(), leader.host())
              : new Cut(leader.host(), other.host()));
    }
    return new Split(leader + (dropsIncoming ? " hears nobody" : " is heard by nobody"), cuts)
        .affecting();
  }

  /** Splits the nodes into two groups, with one follower that can reach both. */
  static Split bridge(LabCluster cluster, Random random) throws InterruptedException {
    List<LabProcess> followers = cluster.followers();
    LabProcess middle = followers.get(random.nextInt(followers.size()));
    List<Cut> cuts = new ArrayList<>();
    List<LabProcess> remaining = others(cluster.nodes(), List.of(middle));
    List<LabProcess> left = remaining.subList(0, remaining.size() / 2);
    List<LabProcess> right = remaining.subList(remaining.size() / 2, remaining.size());
    cutBothWays(left, right, cuts);
    return new Split(left + " | " + right + " over " + middle, cuts);
  }

  /** Lets each node receive from only one neighbour among three nodes, or two among five. */
  static Split ring(LabCluster cluster, Random random) {
    List<LabProcess> nodes = cluster.nodes();
    int size = nodes.size();
    List<Cut> cuts = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      for (int distance = 2; distance < (size == 3 ? 3 : size - 1); distance++) {
        cuts.add(new Cut(nodes.get((i + distance) % size).host(), nodes.get(i).host()));
      }
    }
    return new Split("a ring of " + nodes, cuts);
  }

  private static Split split(List<LabProcess> side, List<LabProcess> remaining) {
    List<Cut> cuts = new ArrayList<>();
    cutBothWays(side, remaining, cuts);
    return new Split(side + " | " + remaining, cuts);
  }

  private static void cutBothWays(
      List<LabProcess> side, List<LabProcess> remaining, List<Cut> cuts) {
    for (LabProcess one : side) {
      for (LabProcess other : remaining) {
        cuts.add(new Cut(one.host(), other.host()));
        cuts.add(new Cut(other.host(), one.host()));
      }
    }
  }

  static List<LabProcess> others(List<LabProcess> all, List<LabProcess> without) {
    return all.stream().filter(m -> !without.contains(m)).toList();
  }
}

package dev.incumbent.lab.faults.fault;

import dev.incumbent.hosts.Host;
import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.machine.HostTraffic;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Cuts between hosts, each in one direction: the receiver drops what comes. */
record PartitionFault(Shape shape) implements Fault {
  /** From whom nobody hears any more. */
  record Cut(Host from, Host to) {}

  /** Draws the cuts. */
  @FunctionalInterface
  interface Shape {
    Split draw(LabCluster cluster, Random random) throws InterruptedException;
  }

  /** The cuts, and how they are told. */
  record Split(String told, List<Cut> cuts) {}

  @Override
  public Layer layer() {
    return Layer.NETWORK;
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    Split split = shape.draw(cluster, random);
    split.cuts().forEach(cut -> HostTraffic.deafTo(cut.to(), cut.from()));
    return new FilteredHosts(
        split.told(), split.cuts().stream().map(Cut::to).distinct().toList(), "dropped");
  }

  /** The node that leads in Raft, alone. */
  static Split isolatedLeader(LabCluster cluster, Random random) throws InterruptedException {
    LabProcess leader = cluster.raftLeader();
    return split(List.of(leader), others(cluster.members(), List.of(leader)));
  }

  /** The nodes in two parts, every candidate with one of them. */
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

  /** The node that leads in Raft and the candidate that leads, alone together. */
  static Split minority(LabCluster cluster, Random random) throws InterruptedException {
    List<LabProcess> together = List.of(cluster.raftLeader(), cluster.leader());
    return split(together, others(cluster.members(), together));
  }

  /** The node that leads in Raft is heard and hears nobody, or the other way round. */
  static Split oneWay(LabCluster cluster, Random random) throws InterruptedException {
    LabProcess leader = cluster.raftLeader();
    boolean deaf = random.nextBoolean();
    List<Cut> cuts = new ArrayList<>();
    for (LabProcess other : others(cluster.members(), List.of(leader))) {
      cuts.add(deaf ? new Cut(other.host(), leader.host()) : new Cut(leader.host(), other.host()));
    }
    return new Split(leader + (deaf ? " hears nobody" : " is heard by nobody"), cuts);
  }

  /** Two parts of the nodes that only one node reaches both of, one that does not lead. */
  static Split bridge(LabCluster cluster, Random random) throws InterruptedException {
    List<LabProcess> followers = cluster.followers();
    LabProcess middle = followers.get(random.nextInt(followers.size()));
    List<Cut> cuts = new ArrayList<>();
    List<LabProcess> rest = others(cluster.nodes(), List.of(middle));
    List<LabProcess> left = rest.subList(0, rest.size() / 2);
    List<LabProcess> right = rest.subList(rest.size() / 2, rest.size());
    both(left, right, cuts);
    return new Split(left + " | " + right + " over " + middle, cuts);
  }

  /** Each node hears only one neighbour of three, or two of five. */
  static Split ring(LabCluster cluster, Random random) {
    List<LabProcess> nodes = cluster.nodes();
    int size = nodes.size();
    List<Cut> cuts = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      for (int away = 2; away < (size == 3 ? 3 : size - 1); away++) {
        cuts.add(new Cut(nodes.get((i + away) % size).host(), nodes.get(i).host()));
      }
    }
    return new Split("a ring of " + nodes, cuts);
  }

  private static Split split(List<LabProcess> some, List<LabProcess> rest) {
    List<Cut> cuts = new ArrayList<>();
    both(some, rest, cuts);
    return new Split(some + " | " + rest, cuts);
  }

  private static void both(List<LabProcess> some, List<LabProcess> rest, List<Cut> cuts) {
    for (LabProcess one : some) {
      for (LabProcess other : rest) {
        cuts.add(new Cut(one.host(), other.host()));
        cuts.add(new Cut(other.host(), one.host()));
      }
    }
  }

  static List<LabProcess> others(List<LabProcess> all, List<LabProcess> without) {
    return all.stream().filter(m -> !without.contains(m)).toList();
  }
}

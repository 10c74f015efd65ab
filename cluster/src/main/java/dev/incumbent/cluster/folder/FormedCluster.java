package dev.incumbent.cluster.folder;

import dev.incumbent.core.machine.Backup;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * A cluster: its ids, its settings and its voters, in order of their front addresses.
 *
 * @param cluster what clients and fences know it by: random, drawn once when the cluster was
 *     formed; that of the backup if it was formed from one
 * @param formation what nodes know one another by: the cluster's id, but drawn anew for a cluster
 *     that is formed from a backup, so that nodes of the old one that still run are strangers
 * @param settings what the state depends on, and so all nodes have alike
 * @param members 1 to 7; always a list that the cluster was formed with, or has committed
 * @param revision which list that is
 */
public record FormedCluster(
    RandomId cluster,
    RandomId formation,
    Settings settings,
    List<Member> members,
    Revision revision) {
  /** The largest number of voters. */
  public static final int MAX_MEMBERS = 7;

  /**
   * A voter.
   *
   * @param node its random id, made with its data folder
   * @param front where its clients and peers reach it
   * @param raft where its peers' Raft engines reach it
   */
  public record Member(RandomId node, Address front, Address raft) {}

  /**
   * How far a cluster has moved from its formation. Both numbers only grow.
   *
   * @param level the format level
   * @param version the log index at which the members last changed; 0 if they never did
   */
  public record Revision(int level, long version) {
    /** That of a cluster whose files and messages every release can read. */
    public static final Revision FIRST = new Revision(1, 0);
  }

  /**
   * What every node of the cluster has set alike, because the replicated state depends on it.
   *
   * @param historyKept ended leaderships kept an election
   * @param maxTtlMillis the longest time to live of a session
   * @param copy the backup from which the cluster goes on; empty if it began with nothing
   */
  public record Settings(int historyKept, long maxTtlMillis, Optional<Copy> copy) {
    /** Those of a cluster that begins with nothing. */
    public Settings(int historyKept, long maxTtlMillis) {
      this(historyKept, maxTtlMillis, Optional.empty());
    }

    /** The same with a backup from which the cluster goes on. */
    public Settings withCopy(Optional<Copy> newCopy) {
      return new Settings(historyKept, maxTtlMillis, newCopy);
    }

    /** The same without the restore's offset, which nodes need not have in common to form. */
    public Settings withoutOffset() {
      return withCopy(copy.map(it -> new Copy(it.cluster(), it.digest())));
    }
  }

  /**
   * A backup, by which nodes find out that they have the same one.
   *
   * @param cluster the id of the cluster that it is of
   * @param digest the SHA-256 of its bytes: 64 hexadecimal digits
   * @param offset how far the restore raises each counter. Each node proposes one by its own clock,
   *     and the cluster is formed with the largest
   */
  public record Copy(RandomId cluster, String digest, long offset) {
    private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");

    public Copy {
      if (!DIGEST.matcher(digest).matches()) {
        throw new IllegalArgumentException(
            "digest '" + digest + "' is malformed: expected 64 hexadecimal digits");
      }
      if (offset < Backup.MIN_OFFSET || offset > Backup.MAX_OFFSET) {
        throw new IllegalArgumentException(
            "offset %d is out of range: expected %d to %d"
                .formatted(offset, Backup.MIN_OFFSET, Backup.MAX_OFFSET));
      }
    }

    /** A backup whose offset is not recorded. */
    public Copy(RandomId cluster, String digest) {
      this(cluster, digest, Backup.MIN_OFFSET);
    }

    /** Whether the offset must be recorded, in a form that releases with a fixed one reject. */
    public boolean hasOwnOffset() {
      return offset != Backup.MIN_OFFSET;
    }

    @Override
    public String toString() {
      return "backup " + digest + " of cluster " + cluster;
    }
  }

  public FormedCluster {
    members = List.copyOf(members);
    if (members.isEmpty() || members.size() > MAX_MEMBERS) {
      throw new IllegalArgumentException(members.size() + " members: expected 1 to " + MAX_MEMBERS);
    }
    TreeSet<RandomId> nodes = new TreeSet<>();
    TreeSet<Address> addresses = new TreeSet<>();
    for (Member member : members) {
      if (!nodes.add(member.node())
          || !addresses.add(member.front())
          || !addresses.add(member.raft())) {
        throw new IllegalArgumentException(
            "member " + member + " has an id or an address that is already in use");
      }
    }
  }

  /** A cluster that began with nothing, whose two ids are one. */
  public FormedCluster(RandomId cluster, Settings settings, List<Member> members) {
    this(cluster, cluster, settings, members);
  }

  /** A cluster as it is formed. */
  public FormedCluster(
      RandomId cluster, RandomId formation, Settings settings, List<Member> members) {
    this(cluster, formation, settings, members, Revision.FIRST);
  }

  /** This cluster with the higher of the two levels, and the newer of the two member lists. */
  public FormedCluster updated(Revision other, List<Member> others) {
    return new FormedCluster(
        cluster,
        formation,
        settings,
        other.version() > revision.version()
            ? others.stream().sorted(Comparator.comparing(Member::front)).toList()
            : members,
        new Revision(
            Math.max(revision.level(), other.level()),
            Math.max(revision.version(), other.version())));
  }

  /** The same without the restore's offset, for a reader that needs only the ids and members. */
  public FormedCluster withoutOffset() {
    return new FormedCluster(cluster, formation, settings.withoutOffset(), members, revision);
  }

  /** How many voters are a majority. */
  public int majority() {
    return members.size() / 2 + 1;
  }

  /** The member with that id. */
  public Optional<Member> member(RandomId node) {
    return members.stream().filter(m -> m.node().equals(node)).findFirst();
  }

  /** The member at that front address. */
  public Optional<Member> memberAt(Address front) {
    return members.stream().filter(m -> m.front().equals(front)).findFirst();
  }

  /** The front addresses of all members, in order. */
  public List<Address> fronts() {
    return members.stream().map(Member::front).toList();
  }
}

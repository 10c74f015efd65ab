package dev.incumbent.cluster.members;

import dev.incumbent.cluster.engine.MemberState;
import dev.incumbent.cluster.folder.DataDirectory;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.folder.RandomId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The newest committed member list that this node knows of, from its own log or from a peer.
 *
 * <p>It determines which peers the node contacts at startup, which addresses clients get, and
 * whether the node was removed. Only the Raft log determines who votes.
 *
 * <p>Threads: thread-safe. Storing a newer list blocks on the disk.
 */
final class KnownMembers {
  private final DataDirectory directory;
  private final MemberHost host;

  KnownMembers(DataDirectory directory, MemberHost host) {
    this.directory = directory;
    this.host = host;
  }

  Optional<FormedCluster> group() {
    return directory.identity().group();
  }

  /** Ignores a list of another cluster. */
  void learn(FormedCluster received) {
    if (group().filter(it -> it.formation().equals(received.formation())).isPresent()) {
      update(received.revision(), received.members());
    }
  }

  void learn(MemberState applied) {
    update(
        new FormedCluster.Revision(applied.level(), applied.version()),
        applied.voters().stream().map(EnginePeers::member).toList());
  }

  private void update(FormedCluster.Revision revision, List<FormedCluster.Member> members) {
    FormedCluster known = group().orElseThrow();
    if (known.updated(revision, members).equals(known)) {
      return;
    }
    try {
      if (directory.update(revision, members)) {
        host.removed();
      } else {
        host.membersChanged();
      }
    } catch (IOException e) {
      host.fail(e);
    }
  }

  /** Returns the last known start marker of each member, including this node. */
  Map<RandomId, RandomId> marks() {
    Map<RandomId, RandomId> marks = new TreeMap<>();
    for (FormedCluster.Member member : group().orElseThrow().members()) {
      directory.lastStartOf(member.node()).ifPresent(mark -> marks.put(member.node(), mark));
    }
    List<RandomId> own = directory.starts();
    marks.put(directory.identity().node(), own.getLast());
    return marks;
  }
}

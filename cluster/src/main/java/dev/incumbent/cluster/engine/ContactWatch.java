package dev.incumbent.cluster.engine;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;

/**
 * Measures how long ago a leader last had contact with a majority.
 *
 * <p>Ratis makes a partitioned leader step down, but late under load and without a stated bound, so
 * S-10 needs the age itself. The age counts from when the newest answered request was
 * <em>sent</em>, because a reply proves nothing about any later time.
 *
 * <p>Threads: followers are registered under the Ratis server lock. Any thread can read the ages.
 */
@SuppressWarnings("ReferenceEquality")
final class ContactWatch {

  /** The followers of one leadership. */
  private record Followers(LeaderState leadership, Map<String, FollowerInfo> byId) {}

  private volatile Optional<Followers> current = Optional.empty();

  void onFollower(LeaderState leadership, FollowerInfo follower) {
    Followers followers =
        current
            .filter(known -> known.leadership() == leadership)
            .orElseGet(() -> new Followers(leadership, new ConcurrentHashMap<>()));
    followers.byId().put(follower.getId().toString(), follower);
    current = Optional.of(followers);
  }

  /**
   * Returns the shortest period in which a majority, including this node, was in contact.
   *
   * @param voters including this node
   */
  long majorityAgeNanos(String self, Collection<RaftPeer> voters) {
    List<Long> ages = new ArrayList<>();
    for (RaftPeer voter : voters) {
      String id = voter.getId().toString();
      ages.add(id.equals(self) ? 0L : ageNanos(id));
    }
    ages.sort(null);
    return ages.get(ages.size() / 2);
  }

  /** Returns the index that a majority has stored without counting this node; -1 if none. */
  long replicatedWithout(String self, Collection<String> voters) {
    return voters.stream()
        .map(id -> id.equals(self) ? -1 : find(id).map(FollowerInfo::getMatchIndex).orElse(-1L))
        .sorted()
        .skip((voters.size() - 1) / 2)
        .findFirst()
        .orElse(-1L);
  }

  /** Returns the follower with the highest match index among the given voters. */
  Optional<String> mostCaughtUp(String self, Collection<RaftPeer> voters) {
    Optional<String> best = Optional.empty();
    long bestMatch = Long.MIN_VALUE;
    long bestAge = Long.MAX_VALUE;
    for (RaftPeer voter : voters) {
      String id = voter.getId().toString();
      Optional<FollowerInfo> follower = find(id);
      if (id.equals(self) || follower.isEmpty()) {
        continue;
      }
      long match = follower.get().getMatchIndex();
      long age = ageNanos(id);
      if (match > bestMatch || (match == bestMatch && age < bestAge)) {
        best = Optional.of(id);
        bestMatch = match;
        bestAge = age;
      }
    }
    return best;
  }

  Optional<Voters.Follower> follower(String id) {
    return find(id).map(it -> new Voters.Follower(ageNanos(id), it.getMatchIndex()));
  }

  private long ageNanos(String id) {
    return find(id)
        .map(follower ->
            follower
                .getLastRespondedAppendEntriesSendTime()
                .elapsedTime()
                .toLong(TimeUnit.NANOSECONDS))
        .orElse(Long.MAX_VALUE);
  }

  private Optional<FollowerInfo> find(String id) {
    return current.map(followers -> followers.byId().get(id));
  }
}

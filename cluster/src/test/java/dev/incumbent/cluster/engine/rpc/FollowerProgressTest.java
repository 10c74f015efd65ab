package dev.incumbent.cluster.engine.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class FollowerProgressTest {
  private final Set<String> late = new TreeSet<>();

  private FollowerProgress followers(String... ids) {
    FollowerProgress followers = new FollowerProgress();
    for (String id : ids) {
      followers.add(id, () -> !late.contains(id));
    }
    return followers;
  }

  private static List<String> waitedFor(FollowerProgress followers, String... ids) {
    return List.of(ids).stream().filter(id -> !followers.canDoWithout(id)).toList();
  }

  @Test
  void waitsForEnoughFollowersToFormAMajorityWithTheLeader() {
    assertThat(waitedFor(followers("a"), "a")).containsExactly("a");
    assertThat(waitedFor(followers("a", "b"), "a", "b")).containsExactly("a");
    assertThat(waitedFor(followers("d", "c", "b", "a"), "a", "b", "c", "d"))
        .containsExactly("a", "b");
  }

  @Test
  void theNextTakesThePlaceOfOneThatDoesNotKeepUp() {
    FollowerProgress followers = followers("a", "b", "c", "d");

    late.add("a");
    assertThat(waitedFor(followers, "a", "b", "c", "d")).containsExactly("a", "b", "c");
    late.addAll(List.of("b", "c"));
    assertThat(waitedFor(followers, "a", "b", "c", "d")).containsExactly("a", "b", "c", "d");
  }
}

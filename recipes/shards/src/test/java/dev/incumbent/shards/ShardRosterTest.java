package dev.incumbent.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ShardRosterTest {
  private static Elections.Page without(String name) {
    return new Elections.Page(List.of(), false, Map.of(new ElectionName(name), "it is damaged"));
  }

  @Test
  void anUnreadableShardIsNotAbsent() {
    assertThatThrownBy(() -> ShardRoster.requireReadable("g/shard/", without("g/shard/3")))
        .isInstanceOf(ShardRoster.Incomplete.class)
        .hasMessage("it is damaged");
  }

  @Test
  void anUnreadableEntryThatIsNoShardIsIgnored() {
    assertThat(ShardRoster.requireReadable("g/shard/", without("g/shard/notes"))).isEmpty();
  }
}

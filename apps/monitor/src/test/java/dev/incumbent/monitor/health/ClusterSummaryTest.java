package dev.incumbent.monitor.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.NodeReport;
import dev.incumbent.session.NodeView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ClusterSummaryTest {
  private static final Map<String, Long> CURRENT = Map.of("log.caught.up", 1L);
  private static final Map<String, Long> BEHIND = Map.of("log.caught.up", 0L);

  @Test
  void countsOnlyNodesThatHaveCaughtUp() {
    assertThat(toleratedWith(node("c", CURRENT))).isOne();
    assertThat(toleratedWith(node("c", BEHIND))).isZero();
  }

  @Test
  void countsANodeWhoseReleaseDoesNotReportThat() {
    assertThat(toleratedWith(node("c", Map.of()))).isOne();
  }

  @Test
  void countsNeitherAnAliasNorAStranger() {
    assertThat(toleratedWith(node("b", CURRENT))).isZero();
    assertThat(toleratedWith(node("d", CURRENT))).isZero();
  }

  private static int toleratedWith(NodeReport third) {
    return ClusterSummary.of(List.of(node("a", CURRENT), node("b", CURRENT), third))
        .orElseThrow()
        .failuresTolerated();
  }

  private static NodeReport node(String id, Map<String, Long> counters) {
    var voters = Stream.of("a", "b", "c").map(it -> new NodeView.Voter(it, it)).toList();
    var view =
        new NodeView(
            "cluster",
            id,
            id,
            NodeView.Role.FOLLOWER,
            false,
            true,
            1,
            "a",
            9,
            9,
            0,
            OptionalLong.empty(),
            false,
            voters,
            new TreeMap<>(counters));
    return new NodeReport(id, Optional.of(view), Optional.empty());
  }
}

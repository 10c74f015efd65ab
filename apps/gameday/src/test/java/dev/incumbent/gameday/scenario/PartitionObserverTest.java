package dev.incumbent.gameday.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.NodeReport;
import dev.incumbent.gameday.check.RuleResult;
import dev.incumbent.gameday.observation.Timeline;
import dev.incumbent.session.NodeView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionObserverTest {
  @ParameterizedTest
  @CsvSource({"true, 20, NOT_JUDGED", "true, 21, VIOLATED", "false, 1, HELD", "false, 21, HELD"})
  void s10_aQuorumThatOutlastsTheLongestElectionTimeoutsIsAViolation(
      boolean quorum, int seconds, RuleResult.State expected) {
    var tools = new GameDayContext.Tools(null, new Timeline(_ -> {}), null, null, "key");
    var observer = new PartitionObserver(new GameDayContext(null, null, tools), "a:1", 0);

    observer.update(reports(true), 0);
    observer.update(reports(quorum), Duration.ofSeconds(seconds).toNanos());

    assertThat(observer.result(1).state()).isEqualTo(expected);
  }

  private static List<NodeReport> reports(boolean quorum) {
    NodeView view =
        new NodeView(
            "cluster",
            "a",
            "a:1",
            NodeView.Role.LEADER,
            true,
            quorum,
            1,
            "a:1",
            0,
            0,
            0,
            OptionalLong.empty(),
            false,
            List.of(),
            new TreeMap<>());
    return List.of(new NodeReport("a:1", Optional.of(view), Optional.empty()));
  }
}

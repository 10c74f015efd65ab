package dev.incumbent.cluster.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.tls.TransportSecurity;
import dev.incumbent.error.RejectedException;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Moves of the Raft leadership, on real nodes. */
@Tag("members")
@Timeout(300)
class LeaderPlacementTest {
  @TempDir Path directory;

  @Test
  void l3_movesTheLeadershipToEachMemberUnderLoad() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory).form(3);
        WriteLoad load = new WriteLoad(cluster.address(0), 8)) {
      for (int target : new int[] {0, 1, 1, 2, 0, 1, 0, 1, 0, 2, 0}) {
        MemberList list = cluster.members().moveLeader(cluster.address(target));

        assertThat(list.members())
            .filteredOn(MemberList.Member::leader)
            .extracting(MemberList.Member::address)
            .containsExactly(cluster.address(target));
        assertThat(list.formatLevel()).as("a rollback stays possible").isEqualTo(1);
        load.awaitProgress();
      }
      load.assertNothingLost();

      cluster.stop(2);
      long term = cluster.view(0).term();
      assertThatThrownBy(() -> cluster.members().moveLeader(cluster.address(2)))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("is down or behind");
      assertThatThrownBy(() -> cluster.members().moveLeader(cluster.address(5)))
          .hasMessageContaining("is not a member");
      assertThat(cluster.view(0).term()).isEqualTo(term);
    }
  }

  @Test
  void aPreferredNodeTakesTheLeadershipOnceItIsStableAndThenNoMemberYieldsAgain() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory).form(3)) {
      cluster.members().moveLeader(cluster.address(1));
      cluster.stop(0);
      long started = System.nanoTime();
      cluster.start(0, cluster.config(0).preferredLeader(true));
      cluster.awaitReady(0);

      Await.until("it leads", () -> cluster.view(0).ready());

      assertThat(Duration.ofNanos(System.nanoTime() - started))
          .isGreaterThan(LeaderPlacement.STABLE);
      assertThat(askAsPreferred(cluster, 0, 1)).contains("preferred too");
      // A stopping node starts no interval itself, and node 2 has not led so far.
      cluster.stop(0);
      cluster.start(0, cluster.config(0));
      cluster.members().moveLeader(cluster.address(2));
      assertThat(askAsPreferred(cluster, 2, 0)).contains("less than 5 minutes ago");
    }
  }

  static String askAsPreferred(ChangingCluster cluster, int leader, int preferred)
      throws InterruptedException {
    MemberMessage request =
        new MemberMessage.MoveLeader(Address.parse(cluster.address(preferred)), true, "test");
    try (MemberCalls calls = new MemberCalls(TransportSecurity.NONE)) {
      return MemberCalls.problem(
          calls.call(Address.parse(cluster.address(leader)), request, ChangingCluster.BOUND));
    }
  }
}

package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.fencing.FencingToken;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The last completed run in a record. */
final class StoreRunsTest {
  private final StoreWorld world = new StoreWorld();
  private final StoreClient one = world.client("one");
  private final StoreClient two = world.client("two");

  @Test
  void s5_onlyTheLeaderCanRecordARun() {
    one.open();
    one.campaign("a");
    two.open();
    two.campaign("b");
    world.run(100);
    FencingToken first = one.token();
    long recorded = one.request(new Operation.RecordRun(StoreWorld.ELECTION, first, 5_000));
    world.run(20);
    assertThat(one.answer(recorded)).contains(new OperationResult.Done());
    one.release(first, EndReason.RESIGNED, Optional.empty());
    world.run(200);
    assertThat(two.token()).isNotEqualTo(first);
    long stale = one.request(new Operation.RecordRun(StoreWorld.ELECTION, first, 9_000));
    world.run(50);
    assertThat(one.answer(stale).orElseThrow().toString()).contains("LEADERSHIP_LOST");
    assertThat(world.view().lastRun()).contains(new ElectionView.Run(first, 5_000));
  }
}

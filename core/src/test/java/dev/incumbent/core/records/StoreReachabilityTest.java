package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.ServerMessage;
import org.junit.jupiter.api.Test;

/** S-10: what the client is told of its storage. */
final class StoreReachabilityTest {
  private final StoreWorld world = new StoreWorld();
  private final StoreClient one = world.client("one");

  @Test
  void s10_reportsWhenTheStoreBecomesUnreachableAndWhenItRecovers() {
    one.greet();
    assertThat(one.last(ServerMessage.Leader.class).ready()).isTrue();
    world.away(true);
    world.run(4_900);
    assertThat(one.last(ServerMessage.Leader.class).ready()).as("before the idle probe").isTrue();
    world.run(600);
    assertThat(one.last(ServerMessage.Leader.class).ready()).isFalse();
    world.run(60_000); // The retries slow down, but not to the idle interval.
    world.away(false);
    world.run(1_000);
    assertThat(one.last(ServerMessage.Leader.class).ready()).isTrue();
    assertThat(one.last(ServerMessage.Leader.class).term()).isEqualTo(2);
  }
}

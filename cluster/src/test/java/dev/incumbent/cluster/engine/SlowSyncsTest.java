package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SlowSyncsTest {
  @Test
  void reportsOnlyALastingChange() {
    SlowSyncs syncs = new SlowSyncs(EngineTimings.defaults());

    assertThat(isTooSlowAfter(syncs, 9_000, 9_000, 120, 120, 120, 120, 120)).isFalse();
    assertThat(isTooSlowAfter(syncs, 130, 130, 130, 130, 130)).isTrue();
    assertThat(isTooSlowAfter(syncs, 1, 1, 1, 1)).isTrue();
    assertThat(isTooSlowAfter(syncs, 1)).isFalse();
  }

  @Test
  void aLongerElectionTimeoutAllowsSlowerSyncs() {
    Duration second = Duration.ofSeconds(1);
    SlowSyncs syncs = new SlowSyncs(new EngineTimings(Duration.ofMillis(150), second, second));

    assertThat(isTooSlowAfter(syncs, 300, 300, 300, 300, 300)).isFalse();
  }

  private static boolean isTooSlowAfter(SlowSyncs syncs, long... millis) {
    LongStream.of(millis).map(TimeUnit.MILLISECONDS::toNanos).forEach(syncs::record);
    return syncs.isTooSlow();
  }
}

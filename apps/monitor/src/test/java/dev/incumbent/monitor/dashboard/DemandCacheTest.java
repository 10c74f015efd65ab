package dev.incumbent.monitor.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DemandCacheTest {
  private static DemandCache.Answer<Integer> await(DemandCache<Integer, Integer> cache, int key)
      throws InterruptedException {
    while (true) {
      var answer = cache.get(key);
      if (answer.isPresent()) {
        return answer.get();
      }
      Thread.sleep(10);
    }
  }

  @Test
  void readsAQueryOncePerIntervalAndForgetsItAfter32Others() throws Exception {
    AtomicInteger reads = new AtomicInteger();
    try (var cache =
        new DemandCache<Integer, Integer>(
            "test", Duration.ofDays(1), key -> List.of(key == 0 ? reads.incrementAndGet() : 0))) {
      await(cache, 0);
      await(cache, 1);
      assertThat(await(cache, 0).read().values()).containsExactly(1);
      IntStream.rangeClosed(1, 32).forEach(cache::get);
      assertThat(await(cache, 0).read().values()).containsExactly(2);
    }
  }

  @Test
  void aFailedQueryDoesNotAffectAnother() throws Exception {
    try (var cache =
        new DemandCache<Integer, Integer>("test", Duration.ofDays(1), key -> List.of(6 / key))) {
      assertThat(await(cache, 0).problem()).isPresent();
      assertThat(await(cache, 2).read().values()).containsExactly(3);
    }
  }
}

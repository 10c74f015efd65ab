package dev.incumbent.spring.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.spring.comparison.Entities.Purchase;
import dev.incumbent.spring.comparison.Shop.Mode;
import dev.incumbent.testing.PostgresServer;
import java.util.List;
import java.util.stream.LongStream;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Prints what reading the view again costs. A request pays orders in turn, each in a locked
 * transaction that loads it, so the view grows by one entity per lock. In the last row, the request
 * has loaded 5,000 entities first. Each time is the median of five requests after a first one.
 */
@Tag("bench")
@Timeout(1200)
@Isolated
class SharedViewCostTest {
  @Test
  void measuresRequestsWithManyLocksOrEntities() throws Exception {
    PostgresServer server = PostgresServer.begin(List.of("fsync=off"));
    try (Shop shop = new Shop(server.url(server.port()), List.of())) {
      Scenarios steps = new Scenarios(shop);
      // The longest comes first, to warm up the JVM.
      for (int[] size : new int[][] {{500, 0}, {50, 0}, {1, 0}, {1, 5000}}) {
        System.out.printf(
            "%d locks, %d entities: %s%n", size[0], size[1], measure(steps, size[0], size[1]));
      }
    } finally {
      server.stop();
    }
  }

  private static String measure(Scenarios steps, int locks, int entities) {
    var counts = steps.em.getEntityManagerFactory().unwrap(SessionFactory.class).getStatistics();
    counts.setStatisticsEnabled(true);
    long[] nanos = new long[6];
    for (int i = 0; i < nanos.length; i++) {
      int run = i;
      Runnable pay =
          () -> {
            counts.clear();
            long start = System.nanoTime();
            LongStream.rangeClosed(1, locks)
                .forEach(id -> steps.body(() -> steps.em.find(Purchase.class, id).pay()));
            nanos[run] = System.nanoTime() - start;
          };
      Scenario request =
          steps.run(
              "pay",
              () -> steps.shop.rows.addOrders(Math.max(locks, entities)),
              entities > 0 ? steps.purchases::findAll : () -> {},
              pay);
      assertThat(steps.shop.request(Mode.LOCK, 1, request.request).changes()).contains("paid=true");
    }
    long median = LongStream.of(nanos).skip(1).sorted().toArray()[2];
    return "%.1f ms, %d rows read".formatted(median / 1e6, counts.getEntityLoadCount());
  }
}

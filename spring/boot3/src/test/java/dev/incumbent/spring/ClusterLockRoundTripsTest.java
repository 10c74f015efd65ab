package dev.incumbent.spring;

import dev.incumbent.testing.Await;
import dev.incumbent.testing.CountingSockets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

@Tag("spring")
class ClusterLockRoundTripsTest {
  @RegisterExtension static final PostgresSchemas SCHEMAS = new PostgresSchemas();

  private static final int CALLS = 20;

  /** The read, the grant with its claim, the check, the statement, the commit and the release. */
  @Test
  void aCallTakesSixOnANewKeyAndOnAKnownOne() {
    String url = SCHEMAS.create() + "&socketFactory=" + CountingSockets.class.getName();
    try (Replica a = Replica.start(List.of(Orders.class), "a", url)) {
      JdbcTemplate jdbc = a.bean(JdbcTemplate.class);
      AtomicInteger key = new AtomicInteger();
      for (int keys : List.of(Integer.MAX_VALUE, CALLS)) {
        // Repeats, because the startup and background work add requests to some rounds.
        Await.until(
            () -> "6 requests for each call, but the total is " + CountingSockets.REQUESTS,
            () -> {
              CountingSockets.REQUESTS.set(0);
              for (int i = 0; i < CALLS; i++) {
                a.bean(Orders.class).charge(key.getAndIncrement() % keys, jdbc);
              }
              return CountingSockets.REQUESTS.get() <= 6 * CALLS;
            });
      }
    }
  }

  static class Orders {
    @ClusterLock(name = "orders", key = "#p0", wide = true, waitFor = "1m")
    @Transactional
    public void charge(int id, JdbcTemplate jdbc) {
      jdbc.execute("SELECT 1");
    }
  }
}

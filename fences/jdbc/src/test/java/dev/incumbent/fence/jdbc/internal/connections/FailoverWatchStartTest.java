package dev.incumbent.fence.jdbc.internal.connections;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.fence.jdbc.JdbcFenceConfig;
import dev.incumbent.fence.jdbc.internal.dialects.DialectSource;
import dev.incumbent.threads.internal.Daemon;
import dev.incumbent.threads.internal.ThreadStarts;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("client")
final class FailoverWatchStartTest {
  private final CountDownLatch looping = new CountDownLatch(1);
  private final CountDownLatch starts = new CountDownLatch(2);

  @Test
  void startsAfterAShortageOfThreadsWithoutAnotherCall() throws InterruptedException {
    Executor scarce =
        _ -> {
          starts.countDown();
          if (starts.getCount() > 0) {
            throw new OutOfMemoryError("unable to create native thread");
          }
        };
    JdbcFenceConfig config = JdbcFenceConfig.of(new JdbcDataSource(), "scope", "name").build();
    FailoverWatch watch = new FailoverWatch(config, new DialectSource(config.schema()), scarce);
    Thread client = Daemon.thread("test-loop", ThreadStarts.retrying(this::idle));
    client.start();
    try {
      looping.await();

      boolean _ = watch.noteReadOnlyError("old", System.nanoTime());

      assertThat(starts.await(10, TimeUnit.SECONDS)).isTrue();
    } finally {
      client.interrupt();
    }
  }

  private void idle() {
    looping.countDown();
    while (!Thread.interrupted()) {
      ThreadStarts.park(this, Long.MAX_VALUE);
    }
  }
}

package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.Await;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("h2")
class H2JobsTest extends JobControlContract {
  @Override
  String newDatabase() {
    return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;TIME ZONE=Asia/Kolkata";
  }

  @Test
  void anEarlierInterruptDoesNotShortenClose() throws Exception {
    Jobs jobs = replica("a");
    Thread closing = Thread.currentThread();
    CountDownLatch started = new CountDownLatch(1);
    AtomicBoolean closes = new AtomicBoolean();
    jobs.schedule(
        DAILY,
        run -> {
          started.countDown();
          Await.until(() -> closes.get() && !closing.isInterrupted());
        });
    setClock(day(1));
    Await.until(started);

    closing.interrupt();
    closes.set(true);
    jobs.close();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(jobs.history("daily", 1))
        .extracting(RunRecord::state)
        .containsExactly(RunState.SUCCEEDED);
  }
}

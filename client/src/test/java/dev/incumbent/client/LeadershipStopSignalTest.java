package dev.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.StopSignal.Cause;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

final class LeadershipStopSignalTest {
  /** A thread that the end wakes can set the signal just before the delivery does. */
  @Test
  void deliveryWaitsForACallbackThatAReaderHasStarted() {
    var signal = new LeadershipStopSignal(() -> 0, task -> new Thread(task).start());
    Semaphore gate = new Semaphore(0);
    var _ = signal.asStage().thenRun(gate::acquireUninterruptibly);
    assertThat(signal.cause()).contains(Cause.LOST);
    Await.until("the callback runs", gate::hasQueuedThreads);

    long startNanos = System.nanoTime();
    signal.deliver(Cause.LOST);
    Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
    gate.release();

    assertThat(waited).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
  }
}

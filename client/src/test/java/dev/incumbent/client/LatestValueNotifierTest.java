package dev.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.Await;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LatestValueNotifierTest {
  private final List<String> received = new CopyOnWriteArrayList<>();
  private final AtomicBoolean hasFailed = new AtomicBoolean();

  private void failOnce() {
    if (!hasFailed.getAndSet(true)) {
      throw new OutOfMemoryError("injected");
    }
  }

  @Test
  void repeatsADeliveryThatRanOutOfMemory() {
    var notifier =
        new LatestValueNotifier<>(
            new TaskExecutor(),
            "test",
            "",
            value -> {
              failOnce();
              received.add(value);
            });

    notifier.set("first");
    Await.until("it is delivered", () -> !received.isEmpty());
    notifier.set("second");
    notifier.awaitCall();

    assertThat(received).containsExactly("first", "second");
  }

  @Test
  void deliversTheNextValueAfterAThreadCouldNotBeStarted() {
    TaskExecutor executor =
        new TaskExecutor(thread -> {
          failOnce();
          thread.start();
        });
    var notifier = new LatestValueNotifier<>(executor, "test", "", received::add);

    notifier.set("first");
    notifier.set("second");
    notifier.awaitCall();

    assertThat(received).containsExactly("second");
  }
}

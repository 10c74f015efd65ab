package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.coordinators.jdbc.CallQueue.Call;
import dev.incumbent.error.UnavailableException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** In virtual time; a sender runs only when the test runs it. */
final class CallQueueTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private record Item(Object key, int bytes) implements CallQueue.Request {}

  private final AtomicLong nanos = new AtomicLong();
  private final ArrayDeque<Runnable> senders = new ArrayDeque<>();
  private final List<List<Object>> batches = new ArrayList<>();
  private final CallQueue<Item, Object> queue =
      new CallQueue<>(new CallQueue.Limits(3, 1, TIMEOUT), senders::add, nanos::get, this::send);

  private void send(List<Call<Item, Object>> batch) {
    batches.add(batch.stream().map(it -> it.request().key()).toList());
    if (batch.getFirst().request().key().equals("fails")) {
      throw new IllegalStateException("failed");
    }
    batch.forEach(it -> it.result().complete(it.request().key()));
  }

  private CompletableFuture<Object> add(Object key) {
    return queue.add(new Item(key, 0));
  }

  private void addAll(Object... keys) {
    for (Object key : keys) {
      assertThat(add(key)).isNotDone();
    }
  }

  private static void assertNotSent(CompletableFuture<?> call, String why) {
    assertThatThrownBy(() -> call.getNow(null))
        .hasCauseInstanceOf(UnavailableException.class)
        .hasMessageContaining(why);
  }

  @Test
  void endsABatchAtItsSizeAndBeforeARepeatedKey() {
    addAll(1, 2, 3, 4, 5, 4);
    assertThat(senders).hasSize(1);
    senders.remove().run();
    assertThat(batches).containsExactly(List.of(1, 2, 3), List.of(4, 5), List.of(4));
  }

  @Test
  void endsABatchAtTheByteLimitAndSendsALargerRequestAlone() {
    int half = CallQueue.MAX_BATCH_BYTES / 2;
    for (Item item :
        List.of(new Item(1, half), new Item(2, half), new Item(3, 1), new Item(4, 3 * half))) {
      assertThat(queue.add(item)).isNotDone();
    }
    senders.remove().run();
    assertThat(batches).containsExactly(List.of(1, 2), List.of(3), List.of(4));
  }

  @Test
  void dropsCallsThatHavePassedTheTimeout() {
    CompletableFuture<Object> old = add(1);
    nanos.addAndGet(TIMEOUT.toNanos() - 1);
    addAll(2);
    nanos.incrementAndGet();
    senders.remove().run();
    assertThat(batches).containsExactly(List.of(2));
    assertNotSent(old, "was not sent within 1000 ms");
  }

  @Test
  void rejectsCallsWhileFullAndFreesSpaceAsTheyExpire() {
    for (int i = 0; i < CallQueue.MAX_WAITING; i++) {
      addAll(i);
    }
    assertNotSent(add("one more"), "too many calls");
    nanos.addAndGet(TIMEOUT.toNanos());
    addAll("later");
  }

  @Test
  void replacesAStalledSenderALimitedNumberOfTimes() {
    for (int i = 0; i < 10; i++) {
      nanos.addAndGet(TIMEOUT.toNanos() + 1);
      addAll(i);
    }
    assertThat(senders).hasSize(1 + CallQueue.MAX_STALLED);
    senders.removeLast().run();
    assertThat(batches).containsExactly(List.of(9));
  }

  @Test
  void failsOnlyTheBatchWhoseSenderThrew() {
    List<CompletableFuture<Object>> failed = List.of(add("fails"), add(1), add(2));
    CompletableFuture<Object> next = add(3);
    senders.remove().run();
    assertThat(failed).allMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(next).isCompletedWithValue(3);
  }

  @Test
  void sendsNothingOnceItIsClosed() {
    CompletableFuture<Object> queued = add(1);
    queue.close();
    senders.remove().run();
    assertNotSent(queued, "closed");
    assertNotSent(add(2), "closed");
    assertThat(batches).isEmpty();
  }
}

package dev.incumbent.agent;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The requests that wait for one thing to change. They hold no thread.
 *
 * <p>Thread-safe.
 */
final class LongPolls {
  private final ScheduledExecutorService timer;
  private final IdentityHashMap<CompletableFuture<Boolean>, Future<?>> waiting =
      new IdentityHashMap<>();

  LongPolls(ScheduledExecutorService timer) {
    this.timer = timer;
  }

  /** Completes with true at the next {@link #wake}, or with false after that time. */
  synchronized CompletableFuture<Boolean> await(long nanos) {
    CompletableFuture<Boolean> poll = new CompletableFuture<>();
    waiting.put(poll, timer.schedule(() -> poll.complete(false), nanos, TimeUnit.NANOSECONDS));
    var _ = poll.thenRun(() -> remove(poll));
    return poll;
  }

  private synchronized void remove(CompletableFuture<Boolean> poll) {
    Objects.requireNonNull(waiting.remove(poll)).cancel(false);
  }

  private synchronized List<CompletableFuture<Boolean>> all() {
    return List.copyOf(waiting.keySet());
  }

  void wake() {
    all().forEach(it -> it.complete(true));
  }

  synchronized int size() {
    return waiting.size();
  }
}

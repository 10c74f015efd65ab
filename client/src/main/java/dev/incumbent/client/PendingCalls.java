package dev.incumbent.client;

import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.threads.internal.Daemon;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Tracks users' calls until their replies arrive.
 *
 * <p>Futures complete on callback threads or on the threads that wait for them, never in the
 * protocol's event loop (C-2; see {@link CallFuture}). Thread-safe.
 */
final class PendingCalls {
  private static final int CALLBACK_THREADS = 8;
  private static final long IDLE_MILLIS = 2_000;

  private final TreeMap<Long, CallFuture<OperationResult, ?>> changes = new TreeMap<>();
  private final TreeMap<Long, CallFuture<ServerMessage.ReadAnswer, ?>> reads = new TreeMap<>();
  private final AtomicLong lastCall = new AtomicLong();
  private final Executor callbacks;
  private final Consumer<ClientEvent> tell;
  private boolean closed;

  PendingCalls(String label, Consumer<ClientEvent> tell) {
    this(callbackThreads(label), tell);
  }

  /**
   * @param callbacks where futures complete
   */
  PendingCalls(Executor callbacks, Consumer<ClientEvent> tell) {
    this.callbacks = callbacks;
    this.tell = tell;
  }

  private static Executor callbackThreads(String label) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    return Daemon.pool(
        CALLBACK_THREADS,
        Duration.ofMillis(IDLE_MILLIS),
        new LinkedBlockingQueue<>(),
        work -> {
          Thread thread = Daemon.thread("incumbent-callback-" + label, work);
          thread.setContextClassLoader(loader);
          return thread;
        });
  }

  /** Where users' continuations run. */
  Executor callbacks() {
    return callbacks;
  }

  CompletableFuture<OperationResult> change(LongFunction<ClientEvent> event) {
    return change(event, result -> result);
  }

  /**
   * @param view maps the result to what the user asked for
   */
  <T> CompletableFuture<T> change(
      LongFunction<ClientEvent> event, Function<OperationResult, T> view) {
    return begin(changes, event, new CallFuture<>(view, callbacks));
  }

  CompletableFuture<ServerMessage.ReadAnswer> read(LongFunction<ClientEvent> event) {
    return begin(reads, event, new CallFuture<>(answer -> answer, callbacks));
  }

  void answered(long call, OperationResult result) {
    remove(changes, call).ifPresent(it -> it.answered(result));
  }

  void answered(long call, ServerMessage.ReadAnswer answer) {
    remove(reads, call).ifPresent(it -> it.answered(answer));
  }

  void failed(long call, Failure failure) {
    remove(changes, call).ifPresent(it -> it.failed(failure));
    remove(reads, call).ifPresent(it -> it.failed(failure));
  }

  /** Fails all pending and future calls. */
  void close() {
    List<CallFuture<?, ?>> left;
    synchronized (this) {
      closed = true;
      left = new ArrayList<>(changes.values());
      left.addAll(reads.values());
      changes.clear();
      reads.clear();
    }
    left.forEach(it -> it.failed(closedFailure()));
  }

  static Failure closedFailure() {
    return Failure.of(FailureCode.UNAVAILABLE, "the client is closed");
  }

  private <A, T> CompletableFuture<T> begin(
      Map<Long, CallFuture<A, ?>> pending,
      LongFunction<ClientEvent> event,
      CallFuture<A, T> answer) {
    long call = lastCall.incrementAndGet();
    synchronized (this) {
      if (closed) {
        return CompletableFuture.failedFuture(closedFailure().toException());
      }
      pending.put(call, answer);
    }
    tell.accept(event.apply(call));
    return answer;
  }

  private synchronized <A> Optional<CallFuture<A, ?>> remove(
      Map<Long, CallFuture<A, ?>> pending, long call) {
    return Optional.ofNullable(pending.remove(call));
  }
}

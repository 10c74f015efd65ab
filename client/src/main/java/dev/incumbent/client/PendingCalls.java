package dev.incumbent.client;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.session.ClientAction;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.threads.internal.Daemon;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.ObjLongConsumer;

/**
 * Tracks users' calls until their replies arrive.
 *
 * <p>Futures complete on callback threads or on the threads that wait for them, never in the
 * protocol's event loop (C-2; see {@link CallFuture}). Thread-safe, and without a lock, because the
 * event loop must not queue behind a virtual thread that waits for a carrier.
 */
final class PendingCalls {
  private static final int CALLBACK_THREADS = 8;
  private static final long IDLE_MILLIS = 2_000;

  private final Map<Long, CallFuture<OperationResult, ?>> changes = new ConcurrentSkipListMap<>();
  private final Map<Long, CallFuture<ServerMessage.ReadAnswer, ?>> reads =
      new ConcurrentSkipListMap<>();
  private final Map<Long, ObjLongConsumer<Bytes>> pieceSinks = new ConcurrentSkipListMap<>();
  private final AtomicLong lastCall = new AtomicLong();
  private final Executor callbacks;
  private final Consumer<ClientEvent> tell;
  private volatile Optional<Failure> closed = Optional.empty();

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

  /** Starts a read whose answer comes in pieces. It fails if {@code sink} throws. */
  CompletableFuture<ServerMessage.ReadAnswer> read(
      LongFunction<ClientEvent> event, ObjLongConsumer<Bytes> sink) {
    return read(call -> {
      pieceSinks.put(call, sink);
      return event.apply(call);
    });
  }

  void received(ClientAction.ReadPiece piece) {
    try {
      pieceSinks.getOrDefault(piece.call(), (_, _) -> {}).accept(piece.bytes(), piece.offset());
    } catch (RuntimeException e) {
      pieceSinks.remove(piece.call());
      remove(reads, piece.call()).ifPresent(it -> it.failed(e));
    }
  }

  void answered(long call, OperationResult result) {
    remove(changes, call).ifPresent(it -> it.answered(result));
  }

  void answered(long call, ServerMessage.ReadAnswer answer) {
    pieceSinks.remove(call);
    remove(reads, call).ifPresent(it -> it.answered(answer));
  }

  void failed(long call, Failure failure) {
    pieceSinks.remove(call);
    remove(changes, call).ifPresent(it -> it.failed(failure));
    remove(reads, call).ifPresent(it -> it.failed(failure));
  }

  /** Fails all pending and future calls. */
  void close() {
    close(closedFailure(), closedFailure());
  }

  /** The same, if pending changes may have been sent. */
  void abort(Failure failure) {
    String unknown = "the change was applied either once or not at all: " + failure.message();
    close(failure, Failure.of(FailureCode.OUTCOME_UNKNOWN, unknown));
  }

  private void close(Failure failure, Failure ofChanges) {
    closed = Optional.of(failure);
    pieceSinks.clear();
    failAll(changes, ofChanges);
    failAll(reads, failure);
  }

  /** Removes each call last, so that an attempt without memory can be repeated. */
  private static <A> void failAll(Map<Long, CallFuture<A, ?>> pending, Failure failure) {
    pending.forEach((call, answer) -> {
      answer.failed(failure);
      pending.remove(call);
    });
  }

  static Failure closedFailure() {
    return Failure.of(FailureCode.UNAVAILABLE, "the client is closed");
  }

  private <A, T> CompletableFuture<T> begin(
      Map<Long, CallFuture<A, ?>> pending,
      LongFunction<ClientEvent> event,
      CallFuture<A, T> answer) {
    long call = lastCall.incrementAndGet();
    // Added before the check, so that a concurrent close finds it.
    pending.put(call, answer);
    if (closed.isPresent()) {
      pending.remove(call);
      return CompletableFuture.failedFuture(closed.get().toException());
    }
    tell.accept(event.apply(call));
    return answer;
  }

  private static <A> Optional<CallFuture<A, ?>> remove(
      Map<Long, CallFuture<A, ?>> pending, long call) {
    return Optional.ofNullable(pending.remove(call));
  }
}

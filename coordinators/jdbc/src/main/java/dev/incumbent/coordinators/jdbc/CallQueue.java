package dev.incumbent.coordinators.jdbc;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.UnavailableException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Collects calls into batches. There is no timer: a call that finds the queue idle is sent
 * immediately, and whatever arrives during one batch forms the next.
 *
 * <p>A sender can hang beyond every driver timeout, because none covers writing to a socket. Once
 * it has exceeded the call timeout, the next call starts a replacement, up to {@value #MAX_STALLED}
 * times.
 *
 * <p>Threads: thread-safe. {@link #add} never blocks. Results are completed outside the lock.
 *
 * @param <Q> the request
 * @param <A> its answer
 */
final class CallQueue<Q extends CallQueue.Request, A> {
  static final int MAX_WAITING = 16_384;
  static final int MAX_STALLED = 3;

  /** A larger request is sent alone. */
  static final int MAX_BATCH_BYTES = 1 << 20;

  /** The properties of a request that batching depends on. */
  interface Request {
    /** Requests with equal keys never share a batch. */
    Object key();

    /** An upper bound of what it adds to a statement, before escaping. */
    int bytes();
  }

  /** A request, the time at which its caller stops waiting, and its result. */
  record Call<Q, A>(Q request, long deadlineNanos, CompletableFuture<A> result) {}

  /**
   * The limits of one queue.
   *
   * @param calls the maximum size of a batch
   * @param senders how many batches may be in progress
   * @param timeout the call timeout
   */
  record Limits(int calls, int senders, Duration timeout) {}

  private static final class Sender {
    long sinceNanos;
    boolean stalled;
  }

  private final Limits limits;
  private final Executor threads;
  private final LongSupplier nanos;
  private final Consumer<List<Call<Q, A>>> send;
  private final ArrayDeque<Call<Q, A>> waiting = new ArrayDeque<>();
  private final List<Sender> senders = new ArrayList<>();
  private boolean closed;

  /**
   * Creates an empty queue.
   *
   * @param send completes or forwards each call of a batch; if it throws, the remaining calls fail
   */
  CallQueue(Limits limits, Executor threads, LongSupplier nanos, Consumer<List<Call<Q, A>>> send) {
    this.limits = limits;
    this.threads = threads;
    this.nanos = nanos;
    this.send = send;
  }

  CompletableFuture<A> add(Q request) {
    long deadlineNanos = nanos.getAsLong() + limits.timeout().toNanos();
    Call<Q, A> call = new Call<>(request, deadlineNanos, new CompletableFuture<>());
    pass(call);
    return call.result();
  }

  /** Adds a call from another queue, which keeps its deadline. */
  void pass(Call<Q, A> call) {
    List<Call<Q, A>> expired = new ArrayList<>();
    String refusal;
    synchronized (this) {
      while (!waiting.isEmpty() && isExpired(waiting.getFirst())) {
        expired.add(waiting.removeFirst());
      }
      refusal = enqueue(call);
    }
    expired.forEach(this::drop);
    if (!refusal.isEmpty()) {
      refuse(call, refusal);
    }
  }

  /** Returns why the call is refused; empty if it was accepted. */
  private String enqueue(Call<Q, A> call) {
    if (closed) {
      return "the store is closed";
    }
    try {
      startSender();
    } catch (RejectedExecutionException | OutOfMemoryError e) {
      return "no thread could be started for the call: " + e;
    }
    if (waiting.size() >= MAX_WAITING) {
      return "too many calls to the database are waiting";
    }
    waiting.add(call);
    return "";
  }

  private void startSender() {
    long nowNanos = nanos.getAsLong();
    int working = 0;
    for (Sender sender : senders) {
      sender.stalled = nowNanos - sender.sinceNanos > limits.timeout().toNanos();
      working += sender.stalled ? 0 : 1;
    }
    if (working < limits.senders() && senders.size() < limits.senders() + MAX_STALLED) {
      Sender sender = new Sender();
      sender.sinceNanos = nowNanos;
      threads.execute(() -> drain(sender));
      senders.add(sender);
    }
  }

  private void drain(Sender sender) {
    for (List<Call<Q, A>> batch = next(sender); !batch.isEmpty(); batch = next(sender)) {
      try {
        List<Call<Q, A>> due = dropExpired(batch);
        if (!due.isEmpty()) {
          send.accept(due);
        }
      } catch (RuntimeException | Error e) {
        batch.forEach(call -> call.result().completeExceptionally(e));
      }
    }
  }

  /** Returns the sender's next batch, or none if the sender must end. */
  private synchronized List<Call<Q, A>> next(Sender sender) {
    List<Call<Q, A>> batch = new ArrayList<>();
    long others = senders.stream().filter(it -> it != sender && !it.stalled).count();
    Set<Object> keys = new HashSet<>();
    long bytes = 0;
    while (others < limits.senders() && !waiting.isEmpty() && batch.size() < limits.calls()) {
      Q request = waiting.getFirst().request();
      bytes += request.bytes();
      if (!keys.add(request.key()) || (bytes > MAX_BATCH_BYTES && !batch.isEmpty())) {
        break;
      }
      batch.add(waiting.removeFirst());
    }
    sender.sinceNanos = nanos.getAsLong();
    sender.stalled = false;
    if (batch.isEmpty()) {
      senders.remove(sender);
    }
    return batch;
  }

  /** Fails the calls whose callers no longer wait, and returns the others. */
  List<Call<Q, A>> dropExpired(List<Call<Q, A>> calls) {
    List<Call<Q, A>> due = new ArrayList<>();
    for (Call<Q, A> call : calls) {
      if (isExpired(call)) {
        drop(call);
      } else {
        due.add(call);
      }
    }
    return due;
  }

  private boolean isExpired(Call<Q, A> call) {
    return nanos.getAsLong() - call.deadlineNanos() >= 0;
  }

  private void drop(Call<Q, A> call) {
    refuse(
        call,
        "the call was not sent within "
            + limits.timeout().toMillis()
            + " ms, because the database is slow or unreachable");
  }

  private static void refuse(Call<?, ?> call, String why) {
    call.result()
        .completeExceptionally(new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, why)));
  }

  /** Fails the calls that were not sent, and all later ones. Idempotent. */
  void close() {
    List<Call<Q, A>> unsent;
    synchronized (this) {
      closed = true;
      unsent = List.copyOf(waiting);
      waiting.clear();
    }
    unsent.forEach(call -> refuse(call, "the store is closed"));
  }
}

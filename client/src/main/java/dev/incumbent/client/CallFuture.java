package dev.incumbent.client;

import dev.incumbent.error.Failure;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * The future that a user receives for a call.
 *
 * <p>The thread that receives the reply never completes the future, because the user's
 * continuations would then run on it (C-2). Instead, it wakes a waiting thread, which completes the
 * future. If no thread is waiting, a callback thread does.
 *
 * <p>Thread-safe.
 *
 * @param <A> the coordinator's reply
 * @param <T> the result that the user asked for
 */
final class CallFuture<A, T> extends CompletableFuture<T> {
  private final Function<? super A, ? extends T> view;
  private final Executor callbacks;

  /** The action that completes this future. It is private, so no user code can depend on it. */
  private final CompletableFuture<Runnable> known = new CompletableFuture<>();

  private final AtomicInteger waiting = new AtomicInteger();

  CallFuture(Function<? super A, ? extends T> view, Executor callbacks) {
    this.view = view;
    this.callbacks = callbacks;
  }

  void answered(A answer) {
    know(() -> completeWith(answer));
  }

  void failed(Failure failure) {
    know(() -> completeExceptionally(new CompletionException(failure.toException())));
  }

  void failed(RuntimeException cause) {
    know(() -> completeExceptionally(new CompletionException(cause)));
  }

  private void completeWith(A answer) {
    try {
      complete(view.apply(answer));
    } catch (RuntimeException e) {
      completeExceptionally(new CompletionException(e));
    }
  }

  /** A waiter that leaves after the check below still finds the result, whatever ended its wait. */
  private void know(Runnable completion) {
    known.complete(completion);
    if (waiting.get() == 0 && !isDone()) {
      callbacks.execute(completion);
    }
  }

  /** A woken thread counts as waiting until it has completed this future, so that no other does. */
  private void stopWaiting() {
    completeIfKnown();
    waiting.decrementAndGet();
    completeIfKnown();
  }

  private void completeIfKnown() {
    if (known.isDone() && !isDone()) {
      known.join().run();
    }
  }

  @Override
  public T join() {
    waiting.incrementAndGet();
    try {
      var _ = known.join();
    } finally {
      stopWaiting();
    }
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    waiting.incrementAndGet();
    try {
      var _ = known.get();
    } finally {
      stopWaiting();
    }
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    waiting.incrementAndGet();
    try {
      var _ = known.get(timeout, unit);
    } finally {
      stopWaiting();
    }
    return super.get();
  }

  @Override
  public boolean complete(T value) {
    boolean first = super.complete(value);
    known.complete(() -> {});
    return first;
  }

  @Override
  public boolean completeExceptionally(Throwable cause) {
    boolean first = super.completeExceptionally(cause);
    known.complete(() -> {});
    return first;
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    boolean first = super.cancel(mayInterruptIfRunning);
    known.complete(() -> {});
    return first;
  }
}

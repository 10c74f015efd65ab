package dev.incumbent.testing;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Waits for a condition, with a limit that only a broken test reaches. */
public final class Await {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final long MIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long MAX_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** A condition to wait for. An exception fails the test. */
  @FunctionalInterface
  public interface Condition {
    boolean holds() throws Exception;
  }

  private Await() {}

  public static void until(Condition condition) {
    until("the condition holds", condition);
  }

  public static void until(String description, Condition condition) {
    until(() -> description, condition);
  }

  /** Builds the description only on failure, so that it can include a log. */
  public static void until(Supplier<String> description, Condition condition) {
    long startNanos = System.nanoTime();
    while (!holds(description, condition)) {
      long waitedNanos = System.nanoTime() - startNanos;
      // JUnit's @Timeout interrupts the test.
      if (waitedNanos > LIMIT.toNanos() || Thread.currentThread().isInterrupted()) {
        throw timeout(description.get(), Duration.ofNanos(waitedNanos));
      }
      // A long wait polls less often, and leaves the processors to what it is waiting for.
      LockSupport.parkNanos(Math.max(MIN_POLL_NANOS, Math.min(waitedNanos / 20, MAX_POLL_NANOS)));
    }
  }

  public static void until(CountDownLatch latch) throws InterruptedException {
    if (!latch.await(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
      throw timeout("the latch opens", LIMIT);
    }
  }

  /** Returns the result of the stage. */
  public static <T> T answer(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  private static boolean holds(Supplier<String> description, Condition condition) {
    try {
      return condition.holds();
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new AssertionError("failed while waiting until " + description.get(), e);
    }
  }

  private static AssertionError timeout(String description, Duration waited) {
    return new AssertionError(
        "timed out after " + waited.toSeconds() + " s waiting until " + description);
  }
}

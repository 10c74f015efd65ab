package dev.incumbent.coordinators.s3;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.threads.internal.Daemon;
import dev.incumbent.threads.internal.WriteDeadline;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs each request on a thread of its own, so that its caller can stop waiting. The SDK's timeout
 * is fixed when a request starts, and cannot abort a blocked TLS write.
 *
 * <p>An abandoned request continues until that timeout, and a PUT can still be applied if its
 * condition holds. A blocked upload keeps its thread and its bytes until the kernel drops the
 * connection, so no large upload starts while {@value #MAX_ABANDONED} of them remain. Thread-safe.
 */
final class S3Requests {
  static final int MAX_ABANDONED = 8;

  /** A smaller body fits into a socket's send buffer, so writing it never blocks. */
  private static final int LARGE_BYTES = 8 << 10;

  private final Set<FutureTask<?>> largeUploads = ConcurrentHashMap.newKeySet();

  /**
   * Sends a request, and waits until its limit passes or {@code timeLeft} throws.
   *
   * @param name such as "GET s3://bucket/key"
   * @param bodyBytes 0 for a read
   * @param request takes the SDK's timeout
   */
  <T> T send(
      String name, int bodyBytes, Supplier<Duration> timeLeft, Function<Duration, T> request) {
    if (Thread.currentThread().isInterrupted()) {
      throw unsent(name, "the thread was interrupted");
    }
    boolean isLarge = bodyBytes >= LARGE_BYTES;
    if (isLarge && largeUploads.stream().filter(FutureTask::isCancelled).count() >= MAX_ABANDONED) {
      throw unsent(name, "too many earlier uploads are still blocked. Check the network");
    }
    Duration timeout = timeLeft.get();
    WriteDeadline deadline =
        new WriteDeadline(timeout, () -> isOver(timeLeft) ? Duration.ZERO : timeout);
    FutureTask<T> task = new FutureTask<>(() -> request.apply(timeout));
    if (isLarge) {
      largeUploads.add(task);
    }
    Daemon.startOrRun(
        "incumbent-s3-request",
        () -> {
          task.run();
          largeUploads.remove(task);
        });
    try {
      return deadline.await(task);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw new IllegalStateException(name + " failed", e);
    } catch (TimeoutException e) {
      throw S3Errors.failed(name + " failed: no response in time", bodyBytes > 0, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw S3Errors.failed(name + " was interrupted", bodyBytes > 0, e);
    } finally {
      task.cancel(true);
    }
  }

  private static boolean isOver(Supplier<Duration> timeLeft) {
    try {
      return timeLeft.get().isZero();
    } catch (IncumbentException _) {
      return true;
    }
  }

  private static IncumbentException unsent(String name, String why) {
    return Failure.of(FailureCode.UNAVAILABLE, name + " was not sent: " + why).toException();
  }
}

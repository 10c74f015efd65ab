package dev.incumbent.lab.harness;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** A closed-loop load generator: threads that each repeat an operation until a deadline. */
public final class BusyClients {
  /** The operation that a client repeats. */
  public interface Work {
    /**
     * Performs the operation once, and returns when it is acknowledged.
     *
     * @throws IllegalStateException if a guarantee was violated
     * @throws Exception if the operation was not acknowledged
     */
    void once() throws Exception;
  }

  private BusyClients() {}

  /**
   * Runs the clients for {@code millis}, and returns the result line {@code did COUNT NANOS}.
   *
   * @param workFactory creates the operation for a client index, starting at 0
   */
  public static String run(int clients, long millis, IntFunction<? extends Work> workFactory) {
    long startNanos = System.nanoTime();
    long deadlineNanos = startNanos + millis * 1_000_000;
    List<CompletableFuture<Long>> counts = new ArrayList<>();
    for (int i = 0; i < clients; i++) {
      Work work = workFactory.apply(i);
      counts.add(
          CompletableFuture.supplyAsync(
              () -> workUntil(deadlineNanos, work), r -> new Thread(r).start()));
    }
    long count = counts.stream().mapToLong(CompletableFuture::join).sum();
    return "did " + count + " " + (System.nanoTime() - startNanos);
  }

  private static long workUntil(long deadlineNanos, Work work) {
    long count = 0;
    try {
      do {
        work.once();
        count++;
      } while (System.nanoTime() < deadlineNanos);
      return count;
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException("what it was told to do failed", e);
    }
  }
}

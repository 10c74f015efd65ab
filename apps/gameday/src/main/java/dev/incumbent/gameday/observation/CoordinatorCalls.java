package dev.incumbent.gameday.observation;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Waits for calls to the coordinator. */
public final class CoordinatorCalls {
  private CoordinatorCalls() {}

  /** Like {@link CompletableFuture#join}, but an abort can interrupt it. */
  public static <T> T await(CompletableFuture<T> call) {
    try {
      return call.get();
    } catch (ExecutionException e) {
      throw new CompletionException(e.getCause());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw Failure.of(FailureCode.UNAVAILABLE, "interrupted while waiting").toException();
    }
  }
}

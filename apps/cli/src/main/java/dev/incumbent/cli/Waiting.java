package dev.incumbent.cli;

import dev.incumbent.error.FailureCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Waits for the result of a call on the command's thread. */
public final class Waiting {
  private Waiting() {}

  /**
   * Returns the future's value, or throws its failure wrapped in a {@link CompletionException}. The
   * wait is bounded by the call's own timeout.
   */
  public static <T> T on(CompletableFuture<T> future) {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw new CompletionException(e.getCause());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw CommandFailedException.of(FailureCode.UNAVAILABLE, "interrupted while waiting");
    }
  }
}

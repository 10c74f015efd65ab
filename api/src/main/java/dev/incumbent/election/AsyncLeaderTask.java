package dev.incumbent.election;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * The work of a leader that does not occupy a thread while it leads. Use it in processes that lead
 * thousands of elections, such as one per shard.
 *
 * <p>All guarantees of {@link LeaderTask} apply, with the completion of the stage in place of the
 * return of {@code lead}. To pass a lambda, cast it or assign it to this type. Otherwise it is a
 * plain {@link LeaderTask}, whose leadership ends when the lambda returns.
 */
public interface AsyncLeaderTask extends LeaderTask {
  /**
   * Starts the work and returns promptly. It is called after every fence has been claimed (S-4).
   * The leadership is released when the returned stage completes, so no work may continue after
   * that. When the stop signal is set, stop the work and complete the stage.
   *
   * <p>The stage must not depend on {@link Candidacy#close}, which waits for the stage unless it is
   * called from within this method.
   *
   * @throws Exception any exception has the same effect as completing the stage with it
   */
  CompletionStage<?> begin(Leadership leadership) throws Exception;

  /**
   * Calls {@link #begin} and waits for its stage. Coordinators that give each leadership its own
   * thread use this method.
   */
  @Override
  default void lead(Leadership leadership) throws Exception {
    CompletableFuture<?> work = begin(leadership).toCompletableFuture();
    try {
      work.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
  }
}

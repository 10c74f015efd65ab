package dev.incumbent.locks;

import dev.incumbent.election.Leadership;
import org.jspecify.annotations.Nullable;

/**
 * The work that is done under a lock, on the caller's thread.
 *
 * @param <T> its result
 * @param <E> the checked exception that it throws, if any
 */
@FunctionalInterface
public interface LockBody<T extends @Nullable Object, E extends Exception> extends LockFunction<T> {
  /**
   * Does the work. The lock is released when it returns, so commit before that.
   *
   * @param lock has the fencing token and the stop signal
   */
  @Override
  T run(Leadership lock) throws E;
}

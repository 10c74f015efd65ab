package dev.incumbent.locks;

import dev.incumbent.election.Leadership;
import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.Nullable;

/**
 * A listener that also runs around each body, except that of a reentrant call. It runs under the
 * lock, and its exceptions reach the caller. A lock uses only its first one.
 */
@ApiStatus.Internal
public interface LockAdvice extends LockListener {
  <T extends @Nullable Object, E extends Exception> T run(LockBody<T, E> body, Leadership lock)
      throws E;
}

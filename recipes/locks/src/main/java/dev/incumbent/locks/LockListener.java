package dev.incumbent.locks;

import java.time.Duration;

/**
 * Is told of each call of a lock, for metrics. A reentrant call is not reported, and a call with
 * several keys is reported once. {@code name} is that of the group or the named lock.
 *
 * <p>Threads: called on the caller's thread, and must not block. An exception is logged.
 */
public interface LockListener {
  /** The body is about to start. {@link #released} follows. */
  default void acquired(String name, Duration waited) {}

  /** The call ends with a {@link LockTimeoutException}. */
  default void timedOut(String name, Duration waited) {}

  /** The call is rejected, because its thread is in a transaction or holds another key (K-8). */
  default void rejected(String name) {}

  /** The body has thrown. {@link #released} follows. */
  default void failed(String name, Throwable failure) {}

  /**
   * The body has returned or thrown.
   *
   * @param expired whether the lease had ended by then
   */
  default void released(String name, Duration held, boolean expired) {}
}

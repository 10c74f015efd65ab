package dev.incumbent.core.records.sync;

/**
 * What keeps a {@code RecordSync} from starting a call. Its {@code step} obeys the wait, and its
 * {@code wakeAt} knows when it ends. If several apply, the first one counts.
 */
enum CallWait {
  /** Its one call is in flight, until the reply. */
  BUSY,
  /** A read or a write has failed. */
  BACKOFF,
  /** A stale read is repeated after a delay ({@code StaleReadGuard}). */
  STALE_READ,
  /** The store asks for a pause, so a leader waits for its next renewal. */
  PAUSE,
  /**
   * It is queued in the {@code CallWindow}, and has nothing urgent. A missed renewal can give it a
   * pass.
   */
  WINDOW,
  NONE;

  /** A queued sync still steps, because the window may have room, or it may have a bypass. */
  boolean blocksStep() {
    return this != WINDOW && this != NONE;
  }
}

package dev.incumbent.fencing;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A fence that can also be created, inspected and moved, whatever its store. Open one by URI with
 * {@code dev.incumbent.spi.Fences}.
 *
 * <p>Errors: every method throws {@link dev.incumbent.error.UnavailableException} if the store was
 * unreachable and nothing was changed, and {@link dev.incumbent.error.RejectedException} if the
 * store denied access. After {@link dev.incumbent.error.OutcomeUnknownException}, repeat the call
 * or check with {@link #findState}.
 *
 * <p>Implementations are thread-safe, and block on the store.
 */
public interface ManagedFence extends Fence, AutoCloseable {
  /** Returns what the fence protects, as in {@link FenceState#scope}. It contains no secret. */
  String scope();

  /**
   * Creates the fence, unclaimed, with anything that it needs in the store. Run this once, like a
   * migration. Calling it at every startup would recreate a lost fence and so hide the loss.
   *
   * @return true if the fence was created, false if it already exists for the same space
   * @throws dev.incumbent.error.RejectedException if it exists for another space
   */
  boolean create(TokenSpace space);

  /** Reads the fence's record, which may be out of date on return. Empty if there is none. */
  Optional<FenceState> findState();

  /**
   * Moves the fence to another election or coordinator (S-1). Like a claim, a move waits for, or
   * aborts, every write that has passed its check. No grant is current until the next claim, whose
   * token must be above the floor. Repeating a move with the same floor succeeds.
   *
   * @param floor the new high-water token; if empty, the current one plus 1
   * @param atMost the timeout, which must be positive
   * @return the floor that was set
   * @throws dev.incumbent.error.RejectedException if {@link FenceState#floorForMove} rejects the
   *     floor, or the fence was never created; nothing was moved
   */
  long move(TokenSpace to, OptionalLong floor, Duration atMost) throws InterruptedException;

  /** Closes the fence's own connections. The store is unchanged. The default does nothing. */
  @Override
  default void close() {}
}

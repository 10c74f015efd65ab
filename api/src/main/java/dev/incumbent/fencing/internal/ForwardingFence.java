package dev.incumbent.fencing.internal;

import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.GrantId;
import java.util.Optional;

/**
 * The base of a fence that wraps another. A wrapper that inherited a default of {@link Fence} would
 * silently turn off that feature, such as the pre-flight check.
 */
public interface ForwardingFence extends Fence {
  /** The wrapped fence. */
  Fence fence();

  @Override
  default String name() {
    return fence().name();
  }

  @Override
  default void claim(Claim claim) throws InterruptedException {
    fence().claim(claim);
  }

  @Override
  default void release(GrantId grant) {
    fence().release(grant);
  }

  @Override
  default void rehearse() throws Exception {
    fence().rehearse();
  }

  @Override
  default boolean isInTransaction() {
    return fence().isInTransaction();
  }

  @Override
  default boolean hasScopePerElection() {
    return fence().hasScopePerElection();
  }

  @Override
  default Optional<String> findProblem(GrantId grant) {
    return fence().findProblem(grant);
  }
}

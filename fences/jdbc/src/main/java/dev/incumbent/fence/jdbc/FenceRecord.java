package dev.incumbent.fence.jdbc;

import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.TokenSpace;
import java.time.Instant;
import java.util.Optional;

/**
 * A snapshot of a fence row. {@link JdbcFence} describes the columns.
 *
 * @param space the token space whose tokens this fence accepts
 * @param token the high-water token; 0 if the scope has never been claimed
 * @param grant the id of the grant that set the token; empty if there is none
 * @param claimedAt the time of the claim by the database's clock, for information only
 */
public record FenceRecord(
    String scope, TokenSpace space, long token, String grant, Optional<Instant> claimedAt) {
  /** Returns the same snapshot in the form that all fences share. */
  public FenceState state() {
    return new FenceState(scope, space, token, grant, claimedAt);
  }
}

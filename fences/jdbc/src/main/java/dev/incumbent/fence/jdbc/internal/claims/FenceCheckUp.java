package dev.incumbent.fence.jdbc.internal.claims;

import dev.incumbent.error.FailureCode;
import dev.incumbent.fence.jdbc.FenceRecord;
import dev.incumbent.fence.jdbc.internal.FenceRefusals;
import dev.incumbent.fence.jdbc.internal.claims.FenceChange.RowDecision;
import dev.incumbent.fence.jdbc.internal.dialects.FenceTable;
import dev.incumbent.fencing.TokenSpace;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * A pre-flight check that follows the path of a claim without changing anything: the first pass
 * raises no row, and the second finds nothing to do.
 *
 * <p>Threads: as for {@link FenceChange}; the thread that updates the row decides.
 */
public final class FenceCheckUp implements FenceChange {
  private static final Duration BOUND = Duration.ofSeconds(10);

  /** Matches no row. MySQL would wait for the lock of an existing row, and then hold it. */
  private static final String NO_SCOPE = "";

  private final TokenSpace space;
  private final long endNanos = System.nanoTime() + BOUND.toNanos();
  private boolean tried;

  public FenceCheckUp(TokenSpace space) {
    this.space = space;
  }

  @Override
  public String toString() {
    return "the pre-flight check for a claim of " + space;
  }

  @Override
  public String verb() {
    return "checked";
  }

  @Override
  public TokenSpace space() {
    return space;
  }

  @Override
  public long token() {
    return 0;
  }

  @Override
  public Duration remaining() {
    return Duration.ofNanos(Math.max(0, endNanos - System.nanoTime()));
  }

  @Override
  public FailureCode outOfTime() {
    return FailureCode.UNAVAILABLE;
  }

  @Override
  public boolean endsHolders() {
    return false;
  }

  @Override
  public RowDecision decide(String scope, Optional<FenceRecord> row) {
    FenceRecord fence = row.orElseThrow(() -> FenceRefusals.missing(scope).toException());
    fence.state().requireSpace(space);
    RowDecision rule = tried ? RowDecision.DONE : RowDecision.CHANGE;
    tried = true;
    return rule;
  }

  @Override
  public String statement() {
    return FenceTable.RAISE;
  }

  @Override
  public void bind(PreparedStatement raise, String scope) throws SQLException {
    FenceTable.bindRaise(raise, NO_SCOPE, space, 0, "");
  }
}

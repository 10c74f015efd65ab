package dev.incumbent.fence.jdbc.internal.claims;

import dev.incumbent.error.FailureCode;
import dev.incumbent.fence.jdbc.FenceRecord;
import dev.incumbent.fence.jdbc.internal.FenceRefusals;
import dev.incumbent.fence.jdbc.internal.claims.FenceChange.RowDecision;
import dev.incumbent.fence.jdbc.internal.dialects.FenceTable;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.TokenSpace;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * The change that a claim makes: it sets the row to the claim's token and grant.
 *
 * @param makesRow whether an election's first claim creates its row
 */
public record ClaimChange(Claim claim, boolean makesRow) implements FenceChange {
  @Override
  public String toString() {
    return "the claim of " + claim.space() + " with token " + claim.token();
  }

  @Override
  public String verb() {
    return "claimed";
  }

  @Override
  public TokenSpace space() {
    return claim.space();
  }

  @Override
  public long token() {
    return claim.token().value();
  }

  @Override
  public Duration remaining() {
    return claim.remaining().get();
  }

  @Override
  public FailureCode outOfTime() {
    return FailureCode.LEADERSHIP_LOST;
  }

  @Override
  public RowDecision decide(String scope, Optional<FenceRecord> row) {
    FenceRecord fence = row.orElseThrow(() -> FenceRefusals.missing(scope).toException());
    FenceRefusals.requireUnreserved(fence, claim.space());
    return fence.state().mustRaise(claim) ? RowDecision.CHANGE : RowDecision.DONE;
  }

  @Override
  public String statement() {
    return FenceTable.RAISE;
  }

  @Override
  public void bind(PreparedStatement raise, String scope) throws SQLException {
    FenceTable.bindRaise(
        raise, scope, claim.space(), claim.token().value(), claim.grant().toString());
  }
}

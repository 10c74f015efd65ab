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
import java.util.OptionalLong;

/**
 * The change that a move makes: the row gets another token space, a higher floor, and no grant.
 *
 * <p>Threads: as for {@link FenceChange}; only the updating thread reads the row's old token space.
 */
public final class MoveChange implements FenceChange {
  private final TokenSpace to;
  private final OptionalLong wanted;
  private final long endNanos;

  private volatile long floor;
  private volatile Optional<TokenSpace> from = Optional.empty();

  public MoveChange(TokenSpace to, OptionalLong wanted, Duration atMost) {
    this.to = to;
    this.wanted = wanted;
    this.endNanos = System.nanoTime() + atMost.toNanos();
    this.floor = wanted.orElse(1);
  }

  @Override
  public String toString() {
    return "the move to " + to + " with floor " + floor;
  }

  @Override
  public String verb() {
    return "moved";
  }

  @Override
  public TokenSpace space() {
    return to;
  }

  @Override
  public long token() {
    return floor;
  }

  @Override
  public Duration remaining() {
    return Duration.ofNanos(Math.max(0, endNanos - System.nanoTime()));
  }

  @Override
  public FailureCode outOfTime() {
    return FailureCode.UNAVAILABLE;
  }

  /** If the row already has the target space and floor, an earlier attempt has moved it. */
  @Override
  public RowDecision decide(String scope, Optional<FenceRecord> row) {
    FenceRecord fence = row.orElseThrow(() -> FenceRefusals.missing(scope).toException());
    boolean tried = wanted.isPresent() || from.isPresent();
    if (tried && fence.state().isMovedTo(to, floor)) {
      return RowDecision.DONE;
    }
    floor = fence.state().floorForMove(wanted);
    from = Optional.of(fence.space());
    return RowDecision.CHANGE;
  }

  @Override
  public String statement() {
    return FenceTable.MOVE;
  }

  @Override
  public void bind(PreparedStatement move, String scope) throws SQLException {
    TokenSpace old = from.orElseThrow();
    move.setLong(1, floor);
    move.setString(2, to.cluster());
    move.setString(3, to.election().value());
    move.setString(4, scope);
    move.setString(5, old.cluster());
    move.setString(6, old.election().value());
    move.setLong(7, floor);
  }
}

package dev.incumbent.fence.jdbc;

import dev.incumbent.error.FailureCode;
import dev.incumbent.fence.jdbc.FenceChange.RowDecision;
import dev.incumbent.fencing.TokenSpace;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The change of a move: the row gets another token space, a higher floor, and no grant.
 *
 * <p>Threads: as for {@link FenceChange}; only the deciding thread reads the row that it decided
 * on.
 */
final class MoveChange implements FenceChange {
  private final TokenSpace to;
  private final OptionalLong wanted;
  private final long endNanos;

  private volatile long floor;
  private volatile Optional<TokenSpace> from = Optional.empty();

  MoveChange(TokenSpace to, OptionalLong wanted, Duration atMost) {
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

  /** A row that is as an earlier attempt may have left it was moved by that. */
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

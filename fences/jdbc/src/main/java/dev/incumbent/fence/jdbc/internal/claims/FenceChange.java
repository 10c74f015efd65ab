package dev.incumbent.fence.jdbc.internal.claims;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fence.jdbc.FenceRecord;
import dev.incumbent.fence.jdbc.internal.dialects.FenceTable;
import dev.incumbent.fencing.TokenSpace;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * A change to a fence row: a claim or a move. It can only increase the row's token.
 *
 * <p>Threads: called by the waiting thread, the thread that updates the row, and the thread that
 * terminates blocking sessions.
 */
public interface FenceChange {
  /** The past participle for messages, such as {@code claimed}. */
  String verb();

  /** The token space that the row will accept. */
  TokenSpace space();

  /** The token that the row will have, as far as it is known yet. */
  long token();

  /** The time until the deadline; zero once the row must no longer be changed. */
  Duration remaining();

  /** The failure code for a deadline that passes when the row is definitely unchanged. */
  FailureCode outOfTime();

  /**
   * Checks that at least a millisecond is left.
   *
   * @throws dev.incumbent.error.IncumbentException with {@link #outOfTime} if not
   */
  default void requireTime(Duration left) {
    if (left.toMillis() < 1) {
      String message = "less than 1 ms is left for " + this + ": nothing was " + verb();
      throw new Failure(outOfTime(), message, Long.toString(token()), "").toException();
    }
  }

  /** Whether it creates a missing row, provided that the table has {@link FenceTable#ANY_SCOPE}. */
  default boolean makesRow() {
    return false;
  }

  /** Whether it terminates a database session that holds the row. */
  default boolean endsHolders() {
    return true;
  }

  /**
   * Decides what to do with the committed row.
   *
   * @throws dev.incumbent.error.IncumbentException if the change is not allowed
   */
  RowDecision decide(String scope, Optional<FenceRecord> row);

  /** The conditional update that applies the most recent decision. */
  String statement();

  void bind(PreparedStatement statement, String scope) throws SQLException;

  /** What a change may do to the committed fence row that it has read. */
  enum RowDecision {
    /** The row's token is lower, so the row must be updated. */
    CHANGE,
    /** The row already reflects the change. */
    DONE
  }
}

package dev.incumbent.fencing.internal;

import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.Claim;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A fence whose check another process can run on its own database connection. */
public interface SqlFence {
  /** On PostgreSQL, this setting holds the grant id for as long as the check's locks are held. */
  String SETTING = "incumbent.fenced";

  /**
   * The check, as statements without parameters or results. A rejection is a SQL error.
   *
   * @param dialect the database product, in lower case
   * @param statements to be sent one by one, which is how they detect autocommit
   * @param abort to be sent after a failed check, up to the first error. Afterwards the transaction
   *     cannot commit any write
   * @param abortPrepared replaces {@code abort} if its first statement fails, which it does if the
   *     driver prepares it
   */
  record Check(
      String dialect, List<String> statements, List<String> abort, List<String> abortPrepared) {}

  /**
   * Returns the check for a leadership that has claimed this fence, if its database has one. Does
   * not block.
   *
   * @param idleLimit ends an idle transaction whose session a claim could not terminate
   */
  Optional<Check> findCheck(Leadership leadership, Duration idleLimit);

  /**
   * Returns whose transactions the check's idle limit ends, and the remedy. Queries the database,
   * and is empty if that fails.
   */
  Optional<String> findIdleLimitCause();

  /**
   * Completes the claim if the grant's own statement has made it (S-4), and returns whether it did.
   * A protocol thread calls this, so it does not block.
   *
   * @param callbacks runs whatever is user code, such as a counter (C-2)
   */
  default boolean adoptClaim(Claim claim, Consumer<Runnable> callbacks) {
    return false;
  }

  /** Whether this fence is known to use the pool of that {@code DataSource}. Does not block. */
  default boolean uses(Object dataSource) {
    return false;
  }

  /**
   * On PostgreSQL, returns the check as a query for a {@code MATERIALIZED} common table expression.
   * Its parameters are the election, the token and the grant id. It returns a row, which it has
   * locked, only if the fence has that grant. Send it together with its commit. A warning means
   * that a synchronous standby may not have that commit. Does not block.
   *
   * <p>On MariaDB, it is part of a compound statement, and sets its variable {@code granted} to 1
   * instead of returning the row.
   */
  default Optional<String> findLockQuery() {
    return Optional.empty();
  }
}

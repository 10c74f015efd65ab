package dev.incumbent.fence.jdbc.internal.dialects;

import dev.incumbent.fence.jdbc.internal.check.FencedTransaction;
import java.sql.SQLException;

/**
 * The connection was lost at a commit, and another connection may learn that the transaction was
 * rolled back. Never reaches the application: {@link FencedTransaction#explained} resolves it.
 */
public final class CommitInDoubt extends SQLException {
  private static final long serialVersionUID = 1L;

  private final SQLException loss;
  private final String transaction;

  CommitInDoubt(SQLException loss, String transaction) {
    super(loss.getMessage(), loss.getSQLState(), loss);
    this.loss = loss;
    this.transaction = transaction;
  }

  public SQLException loss() {
    return loss;
  }

  public String transaction() {
    return transaction;
  }
}

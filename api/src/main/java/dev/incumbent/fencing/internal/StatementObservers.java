package dev.incumbent.fencing.internal;

import java.util.List;
import java.util.Optional;

/**
 * The audits of a fenced data source, which unwraps to this type.
 *
 * @param open thread-safe, and empty in production
 */
public record StatementObservers(List<StatementObserver> open) {
  /** Sees the statements of a fenced data source, except those that have opted out. */
  public interface StatementObserver {
    /** Called on the statement's thread before it runs. Returns empty to ignore the statement. */
    Optional<CommitObserver> observe(String sql);
  }

  /** Is called at most once, and not if the statement's transaction is rolled back. */
  public interface CommitObserver {
    void committed(boolean isFenced);
  }
}

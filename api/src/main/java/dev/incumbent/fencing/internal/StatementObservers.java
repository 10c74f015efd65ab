package dev.incumbent.fencing.internal;

import java.util.List;

/**
 * The audits of a fenced data source, which unwraps to this type.
 *
 * @param open thread-safe, and empty in production
 */
public record StatementObservers(List<StatementObserver> open) {
  /** Sees the writes of a fenced data source, except those that have opted out. */
  public interface StatementObserver {
    /** Called on the statement's thread for whatever may change or lock the application's rows. */
    CommitObserver observe(String sql);
  }

  /** Is called at most once, and not if the statement's transaction is rolled back. */
  public interface CommitObserver {
    void committed(boolean isFenced);
  }
}

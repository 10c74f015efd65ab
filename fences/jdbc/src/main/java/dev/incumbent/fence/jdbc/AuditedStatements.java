package dev.incumbent.fence.jdbc;

import dev.incumbent.fencing.internal.StatementObservers;
import dev.incumbent.fencing.internal.StatementObservers.CommitObserver;
import java.util.ArrayList;
import java.util.List;

/**
 * The statements of a connection's open transaction, until their commit is reported to audits.
 *
 * <p>Threads: not thread-safe.
 */
final class AuditedStatements {
  private final StatementObservers observers;
  private final List<CommitObserver> pending = new ArrayList<>();

  AuditedStatements(StatementObservers observers) {
    this.observers = observers;
  }

  boolean isOn() {
    return !observers.open().isEmpty();
  }

  void add(String sql) {
    if (isOn() && !FenceOptOut.coversThread()) {
      observers.open().forEach(observer -> observer.observe(sql).ifPresent(pending::add));
    }
  }

  void committed(boolean isFenced) {
    pending.forEach(statement -> statement.committed(isFenced));
    pending.clear();
  }

  void rolledBack() {
    pending.clear();
  }
}

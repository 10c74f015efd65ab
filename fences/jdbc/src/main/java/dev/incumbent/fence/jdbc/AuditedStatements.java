package dev.incumbent.fence.jdbc;

import dev.incumbent.fencing.internal.StatementObservers;
import dev.incumbent.fencing.internal.StatementObservers.CommitObserver;
import java.util.ArrayList;
import java.util.List;

/**
 * The statements of one connection's open transaction whose commit an audit waits for.
 *
 * <p>Threads: for one at a time.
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

package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.election.internal.lineage.FenceOptOut;
import dev.incumbent.fence.jdbc.internal.dialects.SqlCommands;
import dev.incumbent.fencing.internal.StatementObservers;
import dev.incumbent.fencing.internal.StatementObservers.CommitObserver;
import java.util.ArrayList;
import java.util.List;

/**
 * The statements of a connection's open transaction, until their commit is reported to audits.
 *
 * <p>Threads: not thread-safe.
 */
public final class AuditedStatements {
  private final StatementObservers observers;
  private final List<CommitObserver> pending = new ArrayList<>();

  /** The transaction has ended unknown to the fence, which released the lock. */
  private boolean hasEnded;

  /** The transaction is a task's, and a fence row has admitted its commit or is going to. */
  boolean isTaskChecked;

  public AuditedStatements(StatementObservers observers) {
    this.observers = observers;
  }

  boolean isOn() {
    return !observers.open().isEmpty();
  }

  /** Adds a statement, or a script that may commit in the middle. */
  void add(String script, boolean isLocked) {
    if (!isOn()) {
      return;
    }
    StringBuilder part = new StringBuilder();
    for (String sql : SqlCommands.split(script)) {
      part.append(sql);
      if (SqlCommands.endsTransaction(sql) && !SqlCommands.endsBlock(part)) {
        observe(part.toString());
        part.setLength(0);
        if (SqlCommands.commits(sql)) {
          committed(isLocked);
        }
        hasEnded = true;
      }
    }
    observe(part.toString());
  }

  void locked() {
    hasEnded = false;
  }

  void taskPassed() {
    isTaskChecked = true;
    locked();
  }

  void endedOnDriver(boolean commits, boolean isLocked) {
    if (commits) {
      committed(isLocked);
    }
    rolledBack();
    hasEnded = true;
  }

  private void observe(String sql) {
    if (!sql.isEmpty() && !FenceOptOut.coversThread() && SqlCommands.isApplicationWrite(sql)) {
      observers.open().forEach(observer -> pending.add(observer.observe(sql)));
    }
  }

  void committed(boolean isFenced) {
    pending.forEach(statement -> statement.committed((isFenced || isTaskChecked) && !hasEnded));
    pending.clear();
  }

  void rolledBack() {
    pending.clear();
  }
}

package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.internal.dialects.SqlCommands;
import dev.incumbent.fencing.internal.FencedCommits;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells {@link FencedCommits} of each commit of one connection in which a leader or a task has
 * changed rows.
 *
 * <p>Threads: not thread-safe.
 */
final class CommitReport {
  private final JtaWrites jtaWrites;
  private final Supplier<List<Leadership>> checked;

  /** The open transaction has such a change. */
  private boolean hasChangedRows;

  /** That change was in a JTA transaction, whose end the connection may not see. */
  private boolean isManaged;

  /** The savepoints that precede every such change. A rollback to another leaves some. */
  private final Set<Object> earlySavepoints = new HashSet<>();

  /**
   * @param checked the leaderships that the open transaction is checked against
   */
  CommitReport(JtaWrites jtaWrites, Supplier<List<Leadership>> checked) {
    this.jtaWrites = jtaWrites;
    this.checked = checked;
  }

  /** Returns whether the statement has made a change that is not yet recorded. */
  boolean isNewChange(List<String> commands, Statement statement, @Nullable Object result) {
    String last = commands.getLast();
    if (!SqlCommands.isPlain(last)) {
      SqlCommands.findSavepointSet(last).ifPresent(this::noteSavepoint);
      SqlCommands.findSavepointRolledBackTo(last).ifPresent(it -> noteSavepointEnd(it, false));
    }
    if (commands.stream().anyMatch(SqlCommands::onlyRollsBack)) {
      if (commands.stream().anyMatch(SqlCommands::endsTransaction)) {
        rolledBack();
      }
      return false;
    }
    return (!hasChangedRows || isManaged) && ChangedRows.areShownBy(commands, statement, result);
  }

  /**
   * @param isCommitted whether the statement has committed by itself
   * @param mayBeManaged false if the fence has started the transaction
   */
  void noteChange(boolean isCommitted, boolean mayBeManaged) throws SQLException {
    if (isCommitted) {
      FencedCommits.noteWrite(checked.get());
    } else {
      hasChangedRows = true;
      isManaged = mayBeManaged && jtaWrites.note(checked.get());
    }
  }

  /** Call this before a commit, and run the result once that has succeeded. */
  Runnable prepare() {
    List<Leadership> writers = hasChangedRows ? checked.get() : List.of();
    return writers.isEmpty() ? () -> {} : () -> FencedCommits.noteWrite(writers);
  }

  void noteSavepoint(Object savepoint) {
    if (hasChangedRows) {
      // SQL text can use a name again.
      earlySavepoints.remove(savepoint);
    } else {
      earlySavepoints.add(savepoint);
    }
  }

  void noteSavepointEnd(Object savepoint, boolean isReleased) {
    if (isReleased) {
      earlySavepoints.remove(savepoint);
    } else if (earlySavepoints.contains(savepoint)) {
      hasChangedRows = false;
    }
  }

  /** Forgets the transaction. */
  void rolledBack() {
    earlySavepoints.clear();
    hasChangedRows = false;
    isManaged = false;
  }
}

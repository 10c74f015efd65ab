package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.internal.connections.JtaSuspension;
import dev.incumbent.fence.jdbc.internal.connections.JtaSynchronization;
import dev.incumbent.fencing.internal.FencedCommits;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import javax.sql.DataSource;

/**
 * Reports the JTA transactions that have changed rows to {@link FencedCommits}, once they commit.
 *
 * <p>Threads: thread-safe. Each transaction is used by one thread at a time.
 */
public final class JtaWrites {
  private final DataSource pool;
  private final Map<Object, Set<Leadership>> open = new ConcurrentHashMap<>();

  JtaWrites(DataSource pool) {
    this.pool = pool;
  }

  /** Records a change in the thread's JTA transaction; returns false if there is none. */
  boolean note(List<Leadership> checked) {
    Object transaction = JtaSuspension.findTransaction(pool);
    if (transaction == null) {
      return false;
    }
    Set<Leadership> known = open.get(transaction);
    if (known != null) {
      known.addAll(checked);
      return true;
    }
    Set<Leadership> all = new CopyOnWriteArraySet<>(checked);
    open.put(transaction, all);
    var report =
        new JtaSynchronization() {
          @Override
          protected void afterCompletion(boolean hasCommitted) {
            open.remove(transaction);
            if (hasCommitted) {
              FencedCommits.noteWrite(List.copyOf(all));
            }
          }
        };
    if (!report.tryInterpose(transaction)) {
      open.remove(transaction);
    }
    return true;
  }
}

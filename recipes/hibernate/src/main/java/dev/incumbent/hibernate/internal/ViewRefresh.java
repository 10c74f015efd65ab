package dev.incumbent.hibernate.internal;

import dev.incumbent.hibernate.internal.BodySessions.ViewTransactions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.hibernate.JDBCException;
import org.hibernate.Session;
import org.hibernate.engine.spi.SessionImplementor;

/**
 * Reads a view again before or after a body, in a transaction of its own manager, whose hooks may
 * choose the tenant. That transaction has a new session, so that nothing flushes or clears the
 * view. It borrows the view's connection, so it also covers what the view loads meanwhile.
 */
record ViewRefresh(SessionImplementor view, ViewTransactions transactions, SessionRefresh refresh) {
  /** The SQLSTATEs of a missing table in PostgreSQL, and in MySQL and H2. */
  private static final List<String> NO_TABLE = List.of("42P01", "42S02", "42S03", "42S04");

  void run(List<EntityState> states) {
    try {
      if (!states.isEmpty()) {
        read(states);
      }
    } catch (JDBCException e) {
      if (!NO_TABLE.contains(String.valueOf(e.getSQLState())) || view.isTransactionInProgress()) {
        throw e;
      }
      // A data source may choose the tenant as it lends a connection, which the rollback has
      // undone.
      SharedSession.disconnect(view);
      var classes = SessionRefresh.byClass(states);
      if (classes.size() > 1) {
        classes.forEach(it -> run(current(it)));
      } else {
        states.forEach(refresh::detachWithoutTable);
      }
    }
  }

  private List<EntityState> current(List<EntityState> states) {
    return states.stream()
        .flatMap(it -> Stream.ofNullable(EntityState.find(view, it.entity)))
        .toList();
  }

  private void read(List<EntityState> states) {
    List<EntityState> outside = new ArrayList<>();
    Runnable inside =
        () -> {
          boolean hasSettings = !LoadSettings.of(view).values().isEmpty();
          List<EntityState> others = new ArrayList<>();
          states.forEach(it -> (hasSettings && wasLoadedOutside(it) ? outside : others).add(it));
          refresh.run(others, view);
        };
    view.doWork(connection -> {
      // The end of a transaction would close the request's cursor.
      if (view.isTransactionInProgress()
          || (SharedSession.hasStatements(view) && !connection.getAutoCommit())) {
        outside.addAll(states);
        return;
      }
      try (Session session = StoredRows.open(view, connection)) {
        transactions.run(view, session, inside);
      }
    });
    refresh.run(current(outside), view);
  }

  /** A transaction may have loaded its collections later. */
  private static boolean wasLoadedOutside(EntityState state) {
    return !LoadSettings.isRecorded(state.entity) && !SessionRefresh.hasLoadedCollection(state);
  }
}

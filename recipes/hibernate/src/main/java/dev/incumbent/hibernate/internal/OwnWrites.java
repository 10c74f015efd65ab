package dev.incumbent.hibernate.internal;

import static dev.incumbent.hibernate.internal.Fingerprints.UNLOADED;

import jakarta.transaction.Synchronization;
import java.lang.System.Logger.Level;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.JDBCException;
import org.hibernate.SessionEventListener;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.engine.spi.SessionImplementor;
import org.jspecify.annotations.Nullable;

/**
 * Finds out how the database has stored what one transaction of a shared session wrote. A column
 * default, {@code jsonb}, {@code char(n)} or {@code real} would otherwise look like another
 * writer's change.
 *
 * <p>The rows are read before the commit, while no other writer can change them. The entities keep
 * their values.
 *
 * <p>Threads: an instance is used by one thread at a time, like its session.
 */
@SuppressWarnings("ReferenceEquality")
final class OwnWrites implements Synchronization {
  /** Two fingerprints of one attribute. */
  private record StoredForm(@Nullable Object written, @Nullable Object stored) {}

  /** The fingerprints of what was written to an entity's row, by attribute. */
  private record WrittenRow(EntityState state, Map<Integer, @Nullable Object> values) {
    static WrittenRow of(EntityState state, Object[] values, Collection<Integer> attributes) {
      var fingerprints = new Fingerprints(state.persister.getFactory());
      Map<Integer, @Nullable Object> written = new HashMap<>();
      for (int i : attributes) {
        if (mayBeAltered(state, i, values[i])) {
          written.put(i, fingerprints.of(state.types[i], values[i]));
        }
      }
      return new WrittenRow(state, written);
    }
  }

  private static final String ABORTED = "25P02";

  private static final WeakIdentityMap<Map<Integer, StoredForm>> FORMS = new WeakIdentityMap<>();

  private final SessionImplementor session;

  /** Weak, so that a batch can still clear its session to save memory. */
  private final WeakIdentityMap<Set<Integer>> attributes = new WeakIdentityMap<>();

  private boolean hasInserted;

  /** Joins the session's transaction. */
  OwnWrites(SessionImplementor session) {
    this.session = session;
    session.getTransactionCoordinator().getLocalSynchronizations().registerSynchronization(this);
  }

  /**
   * The attributes that an update sets. A trigger can alter the unchanged ones too. Where the
   * update may leave those out, their difference could be another writer's.
   */
  static List<Integer> updatedAttributes(EntityState state) {
    List<Integer> changed = state.newValues();
    boolean isPartial =
        changed.isEmpty()
            || state.persister.getPropertySpaces().length > 1
            || Stream.<Class<?>>iterate(
                    state.entity.getClass(), Objects::nonNull, Class::getSuperclass)
                .anyMatch(it -> it.isAnnotationPresent(DynamicUpdate.class));
    return isPartial ? changed : IntStream.range(0, state.types.length).boxed().toList();
  }

  void add(Object entity, Collection<Integer> written, boolean isInsert) {
    Set<Integer> all = Objects.requireNonNullElseGet(attributes.get(entity), HashSet::new);
    all.addAll(written);
    attributes.put(entity, all);
    hasInserted |= isInsert;
  }

  /** Follows the commit's flush. */
  @Override
  public void beforeCompletion() {
    List<WrittenRow> rows = new ArrayList<>();
    attributes.forEach((entity, written) -> {
      EntityState state = EntityState.find(session, entity);
      if (state != null && (!state.isReadOnly() || !state.persister.isMutable())) {
        rows.add(WrittenRow.of(state, state.known, written));
      }
    });
    rows.removeIf(it -> it.values.isEmpty());
    boolean isJta = session.getTransactionCoordinator().getTransactionCoordinatorBuilder().isJta();
    if (!isJta && !rows.isEmpty()) {
      readIfPermitted(rows);
    } else if (!hasInserted) {
      // JTA has no savepoints.
      read(rows, session);
    }
  }

  @Override
  public void afterCompletion(int status) {}

  /**
   * A user may insert rows that it cannot read, or change its role or schema after a write. An
   * error aborts a PostgreSQL transaction.
   */
  private void readIfPermitted(Collection<WrittenRow> rows) {
    session.doWork(connection -> {
      Savepoint before = connection.setSavepoint();
      try {
        read(rows, session);
      } catch (RuntimeException e) {
        logSkipped(e);
        connection.rollback(before);
      }
    });
  }

  /**
   * For an entity whose row another session has locked, and is about to update. This does not wait
   * for the commit, because a JTA session has given up its connection by then.
   */
  @SuppressWarnings("serial")
  static void readAfterMerge(EntityState state, SessionImplementor other) {
    var row = WrittenRow.of(state, state.current, updatedAttributes(state));
    other.addEventListeners(
        new SessionEventListener() {
          private boolean isDone = row.values.isEmpty();

          @Override
          public void flushEnd(int entities, int collections) {
            try {
              if (!isDone) {
                isDone = true;
                read(List.of(row), other);
              }
            } catch (JDBCException e) {
              // The flush has failed, and its error must not be replaced.
              if (!ABORTED.equals(e.getSQLState())) {
                throw e;
              }
            }
          }

          @Override
          public void transactionCompletion(boolean successful) {
            isDone = true;
          }
        });
  }

  /** Uses one query for each class, in the transaction of {@code writer}. */
  private static void read(Collection<WrittenRow> written, SessionImplementor writer) {
    var classes = written.stream().collect(Collectors.groupingBy(it -> it.state.persister));
    for (List<WrittenRow> ofClass : classes.values()) {
      try {
        var _ = StoredRows.read(writer, rows -> read(rows, ofClass));
      } catch (RuntimeException e) {
        // Only a failed statement can harm the transaction, unlike a reference to a hidden row.
        if (Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
            .anyMatch(SQLException.class::isInstance)) {
          throw e;
        }
        logSkipped(e);
      }
    }
  }

  private static List<?> read(StoredRows rows, List<WrittenRow> ofClass) {
    var type = ofClass.getFirst().state.persister;
    var copies =
        rows.load(type, ofClass.stream().map(it -> it.state.entry.getId()).toList(), false);
    for (int i = 0; i < copies.size(); i++) {
      Object copy = copies.get(i);
      if (copy != null) {
        record(ofClass.get(i), rows.fingerprints(type, copy, ofClass.get(i).values.keySet()));
      }
    }
    return copies;
  }

  private static void logSkipped(RuntimeException e) {
    System.getLogger(OwnWrites.class.getName()).log(Level.DEBUG, "Could not read written rows", e);
  }

  private static void record(WrittenRow row, Map<Integer, @Nullable Object> stored) {
    Object entity = row.state.entity;
    var forms = new HashMap<>(Objects.requireNonNullElse(FORMS.get(entity), Map.of()));
    row.values.forEach((i, written) -> forms.put(i, new StoredForm(written, stored.get(i))));
    forms.values().removeIf(it -> Objects.equals(it.written, it.stored));
    if (forms.isEmpty()) {
      FORMS.remove(entity);
    } else {
      FORMS.put(entity, forms);
    }
  }

  /**
   * Another writer can change a collection despite the row lock. A back reference is unloaded only
   * in the current values: its known value can be a marker, which Hibernate 7.4 cannot copy.
   */
  private static boolean mayBeAltered(EntityState state, int i, @Nullable Object value) {
    return value != UNLOADED
        && state.current[i] != UNLOADED
        && !(value instanceof Blob || value instanceof Clob)
        && !state.types[i].isCollectionType()
        && EntityState.collections(state.types[i], value).isEmpty();
  }

  /** Like {@link Fingerprints#matches}, but also true for what the entity's own write has given. */
  static boolean matches(Object entity, int i, @Nullable Object value, @Nullable Object stored) {
    return Fingerprints.matches(value, stored) || explains(entity, i, value, stored);
  }

  static boolean explains(Object entity, int i, @Nullable Object value, @Nullable Object stored) {
    Map<Integer, StoredForm> forms = FORMS.get(entity);
    StoredForm form = forms == null ? null : forms.get(i);
    return form != null
        && Objects.equals(form.written, value)
        && Fingerprints.matches(form.stored, stored);
  }

  /** Whether a column has only padded, reformatted or rounded the value, unlike a trigger. */
  static boolean isReformatted(@Nullable Object value, @Nullable Object stored) {
    return switch (value) {
      case Double a when stored instanceof Double b -> a.floatValue() == b.floatValue();
      case String a when stored instanceof String b -> characters(a).equals(characters(b));
      case null, default -> false;
    };
  }

  /** Sorted, because {@code jsonb} reorders keys. */
  private static List<Integer> characters(String text) {
    return text.chars().filter(it -> !Character.isWhitespace(it)).sorted().boxed().toList();
  }
}

package dev.incumbent.hibernate.internal;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.internal.LocalSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionImplementor;

/**
 * Remembers the settings of the transaction that loaded or inserted each entity. Under others, its
 * id can lead to another tenant's row. No method runs a statement.
 *
 * <p>Threads: thread-safe.
 */
final class LoadSettings {
  private static final String DIFFERENT =
      "The request's %s cannot be read again for a lock or leadership, because it was loaded under"
          + " another value of the setting '%s'. Call EntityManager.clear() before the method, and"
          + " find the entity again.";

  /** Has no entry for an entity that was loaded outside a transaction. */
  private static final WeakIdentityMap<LocalSettings> OF_ENTITY = new WeakIdentityMap<>();

  private LoadSettings() {}

  static void record(Object entity, SessionImplementor session) {
    LocalSettings settings = of(session);
    if (!settings.values().isEmpty()
        || (LocalSettings.areInUse() && session.isTransactionInProgress())) {
      OF_ENTITY.put(entity, settings);
    }
  }

  static boolean isRecorded(Object entity) {
    return OF_ENTITY.get(entity) != null;
  }

  /** Those of the session's connection now. Only a fenced connection knows them. */
  static LocalSettings of(SessionImplementor session) {
    if (!LocalSettings.areInUse()) {
      return LocalSettings.NONE;
    }
    var logical = session.getJdbcCoordinator().getLogicalConnection();
    try {
      Connection connection =
          logical.isPhysicallyConnected() ? logical.getPhysicalConnection() : null;
      return connection != null && connection.isWrapperFor(LocalSettings.class)
          ? connection.unwrap(LocalSettings.class)
          : LocalSettings.NONE;
    } catch (SQLException _) {
      // The next statement reports a broken connection.
      return LocalSettings.NONE;
    }
  }

  /** Returns the name of a setting that differs, preferably not a custom one. */
  static Optional<String> findDifference(Object entity, LocalSettings current) {
    Map<String, String> now = current.values();
    Map<String, String> then =
        Objects.requireNonNullElse(OF_ENTITY.get(entity), LocalSettings.NONE).values();
    return then.equals(now)
        ? Optional.empty()
        : Stream.concat(then.keySet().stream(), now.keySet().stream())
            .filter(it -> !Objects.equals(then.get(it), now.get(it)))
            .min(Comparator.comparing(LocalSettings::isCustom).thenComparing(it -> it));
  }

  static RuntimeException rejection(EntityState state, String setting) {
    String message = DIFFERENT.formatted(state.entry.getEntityName(), setting);
    return Failure.of(FailureCode.REJECTED, message).toException();
  }
}

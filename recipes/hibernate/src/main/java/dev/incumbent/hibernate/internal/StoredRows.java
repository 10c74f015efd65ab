package dev.incumbent.hibernate.internal;

import static dev.incumbent.hibernate.internal.Fingerprints.UNLOADED;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.hibernate.CacheMode;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.LockOptions;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.dialect.MySQLDialect;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * Reads rows as they are stored now, in a temporary session. That borrows another session's
 * connection, because waiting for a second one could exhaust the pool.
 */
final class StoredRows {
  /** How many collections of one kind a query loads. */
  private static final int BATCH_SIZE = 100;

  private final SessionImplementor reader;

  private StoredRows(SessionImplementor reader) {
    this.reader = reader;
  }

  /** {@code work} must not use {@code lender}, which could then release the connection. */
  static <T> T read(SessionImplementor lender, Function<StoredRows, T> work) {
    SessionFactory factory = lender.getFactory();
    var options = factory.withOptions().tenantIdentifier(lender.getTenantIdentifierValue());
    // JTA would flush it at the commit.
    options.autoJoinTransactions(false);
    return lender.doReturningWork(
        connection -> {
          // PostgreSQL reads a @Lob only in a transaction.
          boolean begins = connection.getAutoCommit();
          if (begins) {
            connection.setAutoCommit(false);
          }
          try (Session session = options.connection(connection).openSession()) {
            var reader = (SessionImplementor) session;
            session.setCacheMode(CacheMode.IGNORE);
            session.setFetchBatchSize(BATCH_SIZE);
            // An auto-enabled filter must not hide what the lender can see.
            List.copyOf(reader.getLoadQueryInfluencers().getEnabledFilterNames()).stream()
                .filter(it -> lender.getLoadQueryInfluencers().getEnabledFilter(it) == null)
                .forEach(session::disableFilter);
            return work.apply(new StoredRows(reader));
          } finally {
            if (begins) {
              connection.setAutoCommit(true);
            }
          }
        });
  }

  /**
   * Returns a copy of each entity, or null for a row that is gone.
   *
   * @param areLocked whether the transaction has locked the rows. MySQL shows their latest values
   *     only to a locking read
   */
  @SuppressWarnings({"deprecation", "removal"})
  List<@Nullable Object> load(EntityPersister type, List<?> ids, boolean areLocked) {
    Session session = reader;
    var loader = session.byMultipleIds(type.getEntityName()).with(CacheMode.IGNORE);
    if (areLocked && reader.getJdbcServices().getDialect() instanceof MySQLDialect) {
      loader = loader.with(new LockOptions(LockMode.PESSIMISTIC_WRITE));
    }
    List<@Nullable Object> rows = new ArrayList<>();
    loader.multiLoad(ids).forEach(it -> rows.add(Hibernate.unproxy(it)));
    return rows;
  }

  /** A row's value, from before any {@code @PostLoad} method. Loads it if it is lazy. */
  @Nullable Object value(EntityPersister type, Object row, int i) {
    Object[] loaded = reader.getPersistenceContext().getEntry(row).getLoadedState();
    Object value = loaded == null ? type.getValue(row, i) : loaded[i];
    return value == UNLOADED && type instanceof LazyPropertyInitializer lazy
        ? lazy.initializeLazyProperty(type.getPropertyNames()[i], row, reader)
        : value;
  }

  /** Not yet loaded, so that many can be loaded together. */
  @SuppressWarnings({"deprecation", "removal"})
  PersistentCollection<?> collection(CollectionPersister type, Object key, Object row) {
    return (PersistentCollection<?>)
        type.getCollectionType().getCollection(key, reader, row, false);
  }
}

package dev.incumbent.spring.internal.jpa;

import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.spring.LeaderOnly;
import dev.incumbent.spring.internal.Libraries;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.apache.ibatis.cursor.Cursor;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSession;
import org.jspecify.annotations.Nullable;
import org.mybatis.spring.SqlSessionHolder;
import org.springframework.dao.support.DataAccessUtils;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/**
 * Releases the connections and MyBatis sessions that a body binds in a SUPPORTS, NOT_SUPPORTED or
 * NEVER caller. Spring would keep them for that caller, whose own writes the fence would then check
 * against the body's leadership (T-1).
 *
 * <p>Threads: an instance belongs to one call. Create and close it under the body's leadership.
 */
@SuppressWarnings("ReferenceEquality")
public final class BodyConnections implements AutoCloseable {
  /** The classes whose callbacks bind and unbind the holders. */
  private static final List<String> BINDERS =
      List.of(
          "org.springframework.jdbc.datasource.DataSourceUtils$",
          "org.mybatis.spring.SqlSessionUtils$");

  private final Set<Object> ofCaller = Collections.newSetFromMap(new IdentityHashMap<>());
  private boolean hasFinished;
  private @Nullable AutoCloseable openResult;

  public BodyConnections() {
    holders().forEach(it -> ofCaller.add(identity(it)));
  }

  /** Runs the batches of a body that has returned. Those of a failed one are discarded. */
  public <T extends @Nullable Object> T finish(T result) {
    openResult = result instanceof AutoCloseable open ? open : null;
    for (Object holder : holders()) {
      if (isBodysSession(holder)) {
        runBatch((SqlSessionHolder) holder);
      }
    }
    hasFinished = true;
    return result;
  }

  private static void runBatch(SqlSessionHolder holder) {
    if (holder.getExecutorType() != ExecutorType.BATCH) {
      return;
    }
    try {
      // The caller may have opted out of the fence.
      var _ = FencedDataSource.withFence(holder.getSqlSession()::flushStatements);
    } catch (RuntimeException e) {
      var translator = holder.getPersistenceExceptionTranslator();
      throw translator == null ? e : DataAccessUtils.translateIfNecessary(e, translator);
    } catch (Exception e) {
      ReflectionUtils.rethrowRuntimeException(e);
    }
  }

  /**
   * Only a commit evicts what the body has changed from the second-level caches. It leaves the
   * connection alone, but would run a failed body's batch, or close a cursor's reused statement.
   */
  private void updateCaches(SqlSessionHolder holder) {
    ExecutorType type = holder.getExecutorType();
    if (type == ExecutorType.BATCH
        ? hasFinished
        : (type == ExecutorType.SIMPLE || openResult == null)) {
      holder.getSqlSession().commit();
    }
  }

  @Override
  public void close() {
    List<Object> ofBody = holders().stream().filter(this::isBodys).toList();
    List<AutoCloseable> inUse = new ArrayList<>();
    for (Object holder : ofBody) {
      if (!(holder instanceof ConnectionHolder)) {
        updateCaches((SqlSessionHolder) holder);
        SqlSession session = ((SqlSessionHolder) holder).getSqlSession();
        if (openResult != null) {
          inUse.add(session);
        } else {
          session.close();
        }
      }
    }
    for (Object holder : ofBody) {
      if (holder instanceof ConnectionHolder jdbc && jdbc.isOpen()) {
        inUse.add(jdbc.getConnection());
      }
    }
    if (!ofBody.isEmpty()) {
      unbind(ofBody);
    }
    if (!inUse.isEmpty()) {
      OpenResults.keep(new Leftover(openResult, inUse));
    }
  }

  /** Suspends their callbacks permanently, which also closes the idle connections. */
  private static void unbind(List<Object> ofBody) {
    List<Object> others = holders();
    others.removeIf(it -> ofBody.contains(it) || !(it instanceof ConnectionHolder));
    // Only suspending a callback shows which holder is its own. The others' connections must stay.
    others.forEach(it -> ((ConnectionHolder) it).requested());
    var callbacks = new ArrayList<>(TransactionSynchronizationManager.getSynchronizations());
    for (TransactionSynchronization callback : List.copyOf(callbacks)) {
      if (BINDERS.stream().anyMatch(callback.getClass().getName()::startsWith)) {
        List<Object> unbound = holders();
        callback.suspend();
        unbound.removeAll(holders());
        if (Collections.disjoint(unbound, ofBody)) {
          callback.resume();
        } else {
          callbacks.remove(callback);
        }
      }
    }
    others.forEach(it -> ((ConnectionHolder) it).released());
    TransactionSynchronizationManager.clearSynchronization();
    TransactionSynchronizationManager.initSynchronization();
    callbacks.forEach(TransactionSynchronizationManager::registerSynchronization);
  }

  private boolean isBodys(@Nullable Object holder) {
    return holder instanceof ConnectionHolder
        ? identity(holder) != holder && !ofCaller.contains(identity(holder))
        : holder != null && isBodysSession(holder);
  }

  /** Includes a session of the caller that got its connection from the body. */
  private boolean isBodysSession(Object holder) {
    // By name, because the library may be absent.
    if (!holder.getClass().getName().equals("org.mybatis.spring.SqlSessionHolder")) {
      return false;
    }
    var settings = ((SqlSessionHolder) holder).getSqlSession().getConfiguration().getEnvironment();
    return !ofCaller.contains(holder)
        || isBodys(TransactionSynchronizationManager.getResource(settings.getDataSource()));
  }

  /** A holder loses its connection in each transaction, and gets a new one at its next use. */
  private static Object identity(Object holder) {
    return holder instanceof ConnectionHolder jdbc && jdbc.getConnectionHandle() != null
        ? jdbc.getConnectionHandle()
        : holder;
  }

  /** Empty unless the thread is in one of those callers. */
  private static List<Object> holders() {
    return Libraries.HAS_SPRING_JDBC
            && TransactionSynchronizationManager.isSynchronizationActive()
            && !TransactionSynchronizationManager.isActualTransactionActive()
        ? new ArrayList<>(TransactionSynchronizationManager.getResourceMap().values())
        : List.of();
  }

  /** What a body has left open for its result, such as a stream's connection. */
  private record Leftover(@Nullable AutoCloseable result, List<AutoCloseable> resources) {
    /** Closing such a cursor would end the caller's loop without an error. */
    boolean isBeingRead() {
      // By name, because the library may be absent.
      return result != null
          && result.getClass().getName().equals("org.apache.ibatis.cursor.defaults.DefaultCursor")
          && ((Cursor<?>) result).isOpen();
    }

    void close() {
      for (AutoCloseable resource : resources) {
        try {
          resource.close();
        } catch (Exception e) {
          System.getLogger(LeaderOnly.class.getName()).log(Level.DEBUG, "Could not close", e);
        }
      }
    }
  }

  /**
   * Closes the leftovers when the caller returns. Each new one closes the earlier ones, so that a
   * loop cannot exhaust the pool.
   */
  private record OpenResults(List<Leftover> kept) implements TransactionSynchronization {
    static void keep(Leftover latest) {
      for (var callback : TransactionSynchronizationManager.getSynchronizations()) {
        if (callback instanceof OpenResults earlier) {
          earlier.kept.stream().filter(it -> !it.isBeingRead()).forEach(Leftover::close);
          earlier.kept.removeIf(it -> !it.isBeingRead());
          earlier.kept.add(latest);
          return;
        }
      }
      TransactionSynchronizationManager.registerSynchronization(
          new OpenResults(new ArrayList<>(List.of(latest))));
    }

    @Override
    public void afterCompletion(int status) {
      kept.forEach(Leftover::close);
    }
  }
}

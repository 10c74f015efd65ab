package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.fencing.internal.MissingHooks;
import java.lang.reflect.Proxy;
import java.sql.Array;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.core.BaseConnection;
import org.postgresql.jdbc.PgArray;
import org.postgresql.largeobject.LargeObject;
import org.postgresql.largeobject.LargeObjectManager;

/** Fenced versions of the objects of PostgreSQL's driver. Requires that driver. */
@SuppressWarnings("ReferenceEquality")
final class PostgresObjects {
  /** The methods of {@link PGConnection} that cannot write. */
  private static final Set<String> PERMITTED =
      Set.of(
          ("addDataType cancelQuery createArrayOf escapeIdentifier escapeLiteral getAdaptiveFetch"
                  + " getAutosave getBackendPID getDefaultFetchSize getNotifications"
                  + " getParameterStatus getParameterStatuses getPreferQueryMode"
                  + " getPrepareThreshold getQueryTimeout setAdaptiveFetch setAutosave"
                  + " setDefaultFetchSize setPrepareThreshold setQueryTimeout hashCode toString")
              .split(" "));

  private PostgresObjects() {}

  /** A {@link PGConnection} whose other methods work only in a transaction that has the lock. */
  static Object connection(Connection target, FencedConnection fenced) throws SQLException {
    PGConnection driver = target.unwrap(PGConnection.class);
    return Proxy.newProxyInstance(
        PGConnection.class.getClassLoader(),
        new Class<?>[] {PGConnection.class},
        (proxy, method, args) -> {
          String name = method.getName();
          if (name.equals("equals")) {
            return proxy == args[0];
          }
          if (name.equals("getLargeObjectAPI")) {
            return new FencedLargeObjects(target.unwrap(BaseConnection.class), fenced);
          }
          if (!PERMITTED.contains(name)) {
            fenced.requireLockForDriver(name + "()");
          }
          return fenced.fence(fenced.pass(driver, method, args));
        });
  }

  static Array array(Array array, FencedConnection fenced) throws SQLException {
    return new FencedArray((PgArray) array, fenced);
  }

  /** The driver's other methods all call one of these. */
  private static final class FencedLargeObjects extends LargeObjectManager {
    /** The JVM accepts a method that no longer overrides one, and nothing would call it. */
    private static void requireHooks() {
      try {
        LargeObjectManager.class.getMethod("open", long.class, int.class, boolean.class);
        LargeObjectManager.class.getMethod("createLO", int.class);
        LargeObjectManager.class.getMethod("delete", long.class);
      } catch (NoSuchMethodException _) {
        throw MissingHooks.rejection(
            "pgjdbc", "writes through its LargeObjectManager could bypass the fence");
      }
    }

    private final FencedConnection fenced;

    FencedLargeObjects(BaseConnection driver, FencedConnection fenced) throws SQLException {
      super(driver);
      requireHooks();
      this.fenced = fenced;
    }

    @Override
    public LargeObject open(long oid, int mode, boolean commitOnClose) throws SQLException {
      fenced.requireLockForDriver("LargeObjectManager.open()");
      return super.open(oid, mode, commitOnClose);
    }

    @Override
    public long createLO(int mode) throws SQLException {
      fenced.requireLockForDriver("LargeObjectManager.createLO()");
      return super.createLO(mode);
    }

    @Override
    public void delete(long oid) throws SQLException {
      fenced.requireLockForDriver("LargeObjectManager.delete()");
      super.delete(oid);
    }
  }

  /** Its result set has a statement. Not a proxy, because applications cast to the class. */
  private static final class FencedArray extends PgArray {
    private final PgArray array;
    private final FencedConnection fenced;

    FencedArray(PgArray array, FencedConnection fenced) throws SQLException {
      super(null, 0, array.toBytes());
      this.array = array;
      this.fenced = fenced;
    }

    @Override
    public ResultSet getResultSetImpl(long index, int count, @Nullable Map<String, Class<?>> map)
        throws SQLException {
      return fenced.fence(array.getResultSetImpl(index, count, map), null);
    }

    @Override
    public @Nullable Object getArrayImpl(long index, int count, @Nullable Map<String, Class<?>> map)
        throws SQLException {
      return array.getArrayImpl(index, count, map);
    }

    @Override
    public int getBaseType() throws SQLException {
      return array.getBaseType();
    }

    @Override
    public String getBaseTypeName() throws SQLException {
      return array.getBaseTypeName();
    }

    @Override
    public void free() throws SQLException {
      super.free();
      array.free();
    }

    @Override
    public String toString() {
      return array.toString();
    }
  }
}

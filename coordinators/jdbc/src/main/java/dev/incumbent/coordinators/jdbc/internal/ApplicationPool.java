package dev.incumbent.coordinators.jdbc.internal;

import static dev.incumbent.coordinators.jdbc.internal.OptionalTypes.call;
import static dev.incumbent.coordinators.jdbc.internal.OptionalTypes.invoke;
import static dev.incumbent.coordinators.jdbc.internal.OptionalTypes.unwrap;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import javax.sql.XAConnection;
import org.jspecify.annotations.Nullable;

/**
 * Operations beyond JDBC on HikariCP, Agroal, DBCP 2 and Tomcat's pool, for the coordinator, the
 * fence and jobs.
 *
 * <p>Threads: thread-safe.
 */
@SuppressWarnings("ReferenceEquality")
public final class ApplicationPool {
  public static final String HIKARI_PACKAGE = "com.zaxxer.hikari.";

  /** A pool that fails fast must still be able to fill itself over a slow link. */
  private static final long MIN_LOGIN_SECONDS = 10;

  private static final String TRANSACTION_AWARE =
      "org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy";
  private static final Logger LOG = System.getLogger(ApplicationPool.class.getName());
  private static final String HIKARI_CONNECTION = "com.zaxxer.hikari.pool.ProxyConnection";
  private static final String AGROAL_FLUSH = "io.agroal.api.AgroalDataSource$FlushMode";
  private static final Map<Object, Long> RENEWALS =
      Collections.synchronizedMap(new WeakHashMap<>());

  private enum Product {
    HIKARI("com.zaxxer.hikari.HikariDataSource"),
    AGROAL("io.agroal.api.AgroalDataSource"),
    DBCP("org.apache.commons.dbcp2.BasicDataSource"),
    TOMCAT("org.apache.tomcat.jdbc.pool.DataSourceProxy"),
    OTHER(DataSource.class.getName());

    final String className;

    Product(String className) {
      this.className = className;
    }
  }

  private final Product product;
  private final Object pool;

  private ApplicationPool(Product product, Object pool) {
    this.product = product;
    this.pool = pool;
  }

  /** Finds the pool behind a data source, if there is a known one. Does not connect. */
  public static ApplicationPool of(DataSource source) {
    for (Product product : Product.values()) {
      Optional<Object> pool = unwrap(source, product.className);
      if (pool.isPresent() && product != Product.OTHER) {
        return new ApplicationPool(product, pool.get());
      }
    }
    // Tomcat's pool does not unwrap to itself, so no wrapper can.
    for (String field : List.of("realDataSource", "targetDataSource")) {
      if (OptionalTypes.read(source, field).orElse(null) instanceof DataSource inner) {
        return of(inner);
      }
    }
    return new ApplicationPool(Product.OTHER, source);
  }

  /**
   * Returns the pool of a {@code FencedDataSource}, or else the argument. The fence would show the
   * coordinator's statements to audits, and keep it from evicting its connections quietly.
   */
  public static DataSource unfenced(DataSource source) {
    try {
      // The starter's bean is a proxy of the pool's class, which unwraps to the fence.
      DataSource own = source.unwrap(DataSource.class);
      return own.getClass().getName().equals("dev.incumbent.fence.jdbc.FencedDataSource")
          ? (DataSource) OptionalTypes.read(own, "application").orElse(source)
          : source;
    } catch (SQLException | RuntimeException _) {
      return source;
    }
  }

  /** Returns the target of Spring's proxy that joins the caller's transaction, or the argument. */
  public static DataSource outsideTransactions(DataSource source) throws SQLException {
    return source.getClass().getName().equals(TRANSACTION_AWARE)
        ? (DataSource) call(source, "getTargetDataSource")
        : source;
  }

  /**
   * HikariCP opens all connections on one thread, so a login that is never answered empties the
   * pool permanently. It passes its connection timeout to {@code DriverManager}, where PostgreSQL's
   * driver ignores it. A timeout in the URL takes precedence, and a running pool cannot be changed.
   */
  public static void limitLogins(DataSource source) {
    if (Boolean.FALSE.equals(findHikari(source, "isClosed"))
        && findHikari(source, "getHikariPoolMXBean") == null
        && findHikari(source, "getJdbcUrl") instanceof String url
        && url.startsWith("jdbc:postgresql:")
        && findHikari(source, "getConnectionTimeout") instanceof Long millis
        && findHikari(source, "getDataSourceProperties") instanceof Properties driver) {
      driver.putIfAbsent(
          "loginTimeout", Long.toString(Math.max(MIN_LOGIN_SECONDS, millis / 1_000)));
    }
  }

  /** The maximum size of a HikariCP pool; 0 for any other. */
  public static int hikariSize(DataSource source) {
    return findHikari(source, "getMaximumPoolSize") instanceof Integer size ? size : 0;
  }

  /** The getter's result; null if it has none, or if the pool is not HikariCP. */
  private static @Nullable Object findHikari(DataSource source, String getter) {
    try {
      Object pool = unwrap(source, Product.HIKARI.className).orElse(null);
      Object result = pool == null ? null : call(pool, getter);
      return result == pool ? null : result;
    } catch (SQLException _) {
      return null;
    }
  }

  public boolean isKnown() {
    return product != Product.OTHER;
  }

  /**
   * Opens a connection as the pool would, beyond its maximum size.
   *
   * @throws SQLException also if the pool is unknown or has not started
   */
  public Connection connectDirectly() throws SQLException {
    return (Connection)
        switch (product) {
          case HIKARI -> connectLikeHikari();
          case AGROAL -> connectLikeAgroal();
          case DBCP ->
              call(pool, "getConnectionPool.getFactory.getConnectionFactory.createConnection");
          case TOMCAT ->
              call(invoke(call(pool, "getPool"), "create", false), "connect.getConnection");
          case OTHER -> throw new SQLException("the data source is not a known pool");
        };
  }

  private Connection connectLikeHikari() throws SQLException {
    if (call(pool, "isClosed").equals(true)) {
      throw new SQLException("the pool is closed");
    }
    DataSource driver = (DataSource) call(pool, "getHikariPoolMXBean.getUnwrappedDataSource");
    return call(pool, "getUsername") instanceof String user
        ? driver.getConnection(user, call(pool, "getPassword") instanceof String it ? it : null)
        : driver.getConnection();
  }

  private Connection connectLikeAgroal() throws SQLException {
    // Quarkus's bean is a proxy.
    Object factory =
        OptionalTypes.read(((DataSource) pool).unwrap(DataSource.class), "connectionPool")
            .flatMap(it -> OptionalTypes.read(it, "connectionFactory"))
            .orElse(pool);
    XAConnection opened = (XAConnection) call(factory, "createConnection");
    if (opened.getXAResource() != null) {
      opened.close();
      throw new SQLException("closing the handle of an XA connection would not close it");
    }
    return opened.getConnection();
  }

  /**
   * Replaces the idle connections now, and the others when they are returned (except in DBCP). Does
   * so at most every 5 s in HikariCP, which refills in the background, and every 20 s elsewhere.
   *
   * @param sinceNanos a renewal after this time is not repeated
   * @param drain renews an unknown pool
   * @return whether the pool has now been renewed since that time
   */
  public boolean renew(long sinceNanos, Runnable drain) {
    synchronized (RENEWALS) {
      Long last = RENEWALS.get(pool);
      long pauseNanos = TimeUnit.SECONDS.toNanos(product == Product.HIKARI ? 5 : 20);
      if (last != null && (last - sinceNanos >= 0 || System.nanoTime() - last < pauseNanos)) {
        return last - sinceNanos >= 0;
      }
      RENEWALS.put(pool, System.nanoTime());
    }
    LOG.log(
        isKnown() ? Level.INFO : Level.DEBUG,
        "Renewing the connection pool, whose connections may not lead to the primary.");
    try {
      switch (product) {
        case HIKARI -> call(pool, "getHikariPoolMXBean.softEvictConnections");
        case AGROAL -> invoke(pool, "flush", OptionalTypes.constant(AGROAL_FLUSH, "GRACEFUL"));
        case DBCP -> call(pool, "getConnectionPool.clear");
        case TOMCAT -> call(pool, "purge");
        case OTHER -> drain.run();
      }
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.DEBUG, "The pool could not be renewed", e);
    }
    return true;
  }

  /** The {@link System#nanoTime} of the last renewal. */
  public Optional<Long> findRenewal() {
    return Optional.ofNullable(RENEWALS.get(pool));
  }

  /** Why HikariCP last failed to open a connection. It tells a borrower only at its own timeout. */
  public Optional<Throwable> findConnectFailure() {
    try {
      return product == Product.HIKARI
              && call(pool, "getHikariPoolMXBean.getLastConnectionFailure") instanceof Throwable it
          ? Optional.of(it)
          : Optional.empty();
    } catch (SQLException | RuntimeException _) {
      return Optional.empty();
    }
  }

  /** Names the settings without which the pool can wait forever for a vanished primary. */
  public Optional<String> findMissingTimeout() {
    try {
      if (product == Product.AGROAL) {
        Object validator =
            call(pool, "getConfiguration.connectionPoolConfiguration.connectionValidator");
        return Optional.ofNullable(validator.getClass().getEnclosingMethod())
            .filter(factory -> factory.getName().equals("defaultValidator"))
            .map(_ ->
                "connectionValidator to defaultValidatorWithTimeout, or in Quarkus its"
                    + " jdbc.validation-query-timeout");
      }
      // A query timeout needs a response from the server, so it does not end that wait.
      boolean isMissing =
          (product == Product.DBCP || product == Product.TOMCAT)
              && call(pool, product == Product.DBCP ? "getTestOnBorrow" : "isTestOnBorrow")
                  .equals(true)
              && ((Integer) call(pool, "getValidationQueryTimeout") <= 0
                  || call(pool, "getValidationQuery") instanceof String);
      return Optional.of("validationQueryTimeout, and no validationQuery").filter(_ -> isMissing);
    } catch (SQLException | RuntimeException _) {
      return Optional.empty();
    }
  }

  /** Whether a new PostgreSQL session cannot write, as on a primary that was demoted in place. */
  public static boolean isReadOnlyByDefault(Connection connection) throws SQLException {
    if (!connection.getMetaData().getDatabaseProductName().equals("PostgreSQL")) {
      return false;
    }
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SHOW default_transaction_read_only")) {
      return row.next() && row.getString(1).equals("on");
    }
  }

  /** Frees a borrowed connection's place in HikariCP, although its borrower has not returned it. */
  static void vacate(Connection connection) throws SQLException {
    Optional<Object> entry = findHikariEntry(connection);
    if (entry.isPresent()) {
      invoke(entry.get(), "evict", "(its work was given up)");
    }
  }

  private static Optional<Object> findHikariEntry(Connection connection) {
    return unwrap(connection, HIKARI_CONNECTION).flatMap(it -> OptionalTypes.read(it, "poolEntry"));
  }

  /**
   * Marks a borrowed connection, so that its pool closes it when it is returned.
   *
   * @return false if the pool is unknown, or is DBCP, which checks whether a connection is closed
   */
  public static boolean evict(Connection connection) {
    try {
      Optional<Object> hikari = findHikariEntry(connection);
      if (hikari.isPresent()) {
        call(hikari.get(), "markEvicted");
        return true;
      }
      Optional<Object> agroal = unwrap(connection, "io.agroal.pool.wrapper.ConnectionWrapper");
      // Agroal would lose count of a connection that is marked after its return.
      if (agroal.isPresent() && !isReturned(agroal.get())) {
        call(agroal.get(), "getHandler.setFlushOnly");
        return true;
      }
      Optional<Object> tomcat = unwrap(connection, "org.apache.tomcat.jdbc.pool.PooledConnection");
      if (tomcat.isPresent()) {
        invoke(tomcat.get(), "setDiscarded", true);
      }
      return tomcat.isPresent();
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.DEBUG, "A connection could not be evicted from its pool", e);
      return false;
    }
  }

  private static boolean isReturned(Object wrapper) throws SQLException {
    Object raw = call(wrapper, "getHandler.rawConnection");
    return OptionalTypes.read(wrapper, "wrappedConnection").filter(it -> it != raw).isPresent();
  }

  /**
   * Returns a connection whose statements bypass HikariCP, which would log a warning with a stack
   * trace for each one that is aborted. Use it only if the connection ends by being discarded.
   */
  public static Connection withoutErrorLog(Connection lent) throws SQLException {
    if (!lent.getClass().getName().startsWith(HIKARI_PACKAGE)) {
      return lent;
    }
    Connection below = lent.unwrap(Connection.class);
    return (Connection)
        Proxy.newProxyInstance(
            ApplicationPool.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            (proxy, method, args) -> {
              if (method.getName().equals("unwrap") && ((Class<?>) args[0]).isInstance(lent)) {
                return lent;
              }
              try {
                boolean isStatement = Statement.class.isAssignableFrom(method.getReturnType());
                return method.getName().equals("equals")
                    ? proxy == args[0]
                    : method.invoke(isStatement ? below : lent, args);
              } catch (InvocationTargetException e) {
                throw e.getTargetException();
              }
            });
  }
}

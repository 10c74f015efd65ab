package dev.incumbent.spring;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ClassUtils;

/**
 * Evicts a connection from HikariCP when it is aborted. The coordinator aborts its connections so
 * that its session settings never reach the application, and the pool would log each as broken.
 */
final class EvictingDataSource {
  private EvictingDataSource() {}

  /** Any other pool is returned as it is. */
  static DataSource around(DataSource pool) throws SQLException {
    return ClassUtils.isPresent(
            "com.zaxxer.hikari.HikariDataSource", EvictingDataSource.class.getClassLoader())
        ? Hikari.around(pool)
        : pool;
  }

  /** Loaded only if the library is present. */
  private static final class Hikari {
    static DataSource around(DataSource pool) throws SQLException {
      if (!pool.isWrapperFor(HikariDataSource.class)) {
        return pool;
      }
      HikariDataSource hikari = pool.unwrap(HikariDataSource.class);
      return proxy(
          DataSource.class,
          pool,
          call -> {
            Object result = call.proceed();
            return result instanceof Connection connection ? evicting(hikari, connection) : result;
          });
    }

    private static Connection evicting(HikariDataSource pool, Connection connection) {
      AtomicBoolean evicted = new AtomicBoolean();
      return proxy(
          Connection.class,
          connection,
          call -> {
            if (Statement.class.isAssignableFrom(call.getMethod().getReturnType())) {
              // The pool's own statements would report an abort during their execution.
              return AopUtils.invokeJoinpointUsingReflection(
                  connection.unwrap(Connection.class), call.getMethod(), call.getArguments());
            }
            if (!call.getMethod().getName().equals("abort")) {
              return call.proceed();
            }
            // The thread that uses the connection aborts it too, and must not close it earlier.
            synchronized (evicted) {
              if (!evicted.getAndSet(true) && !connection.isClosed()) {
                Object unused = call.proceed();
                pool.evictConnection(connection);
              }
              return null;
            }
          });
    }

    private static <T> T proxy(Class<T> type, T target, MethodInterceptor advice) {
      ProxyFactory factory = new ProxyFactory(type, advice);
      factory.setTarget(target);
      return type.cast(factory.getProxy(target.getClass().getClassLoader()));
    }
  }
}

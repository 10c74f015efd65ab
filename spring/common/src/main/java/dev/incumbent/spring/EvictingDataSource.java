package dev.incumbent.spring;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.util.ClassUtils;

/**
 * Evicts a connection from HikariCP when it is aborted. The coordinator aborts its connections so
 * that its session settings never reach the application, and the pool would log each as broken.
 */
final class EvictingDataSource {
  private EvictingDataSource() {}

  /** Any other pool is returned as it is. */
  static DataSource around(DataSource pool) {
    return ClassUtils.isPresent(
            "com.zaxxer.hikari.HikariDataSource", EvictingDataSource.class.getClassLoader())
        ? Hikari.around(pool)
        : pool;
  }

  /** Loaded only if the library is present. */
  private static final class Hikari {
    static DataSource around(DataSource pool) {
      return proxy(
          DataSource.class,
          pool,
          call -> {
            Object result = call.proceed();
            return result instanceof Connection connection ? evicting(pool, connection) : result;
          });
    }

    private static Connection evicting(DataSource pool, Connection connection) {
      return proxy(
          Connection.class,
          connection,
          call -> {
            Object result = call.proceed();
            if (call.getMethod().getName().equals("abort")) {
              evict(pool, connection);
            }
            return result;
          });
    }

    private static void evict(DataSource pool, Connection connection) throws SQLException {
      if (pool.isWrapperFor(HikariDataSource.class)) {
        pool.unwrap(HikariDataSource.class).evictConnection(connection);
      }
    }

    private static <T> T proxy(Class<T> type, T target, MethodInterceptor advice) {
      ProxyFactory factory = new ProxyFactory(type, advice);
      factory.setTarget(target);
      return type.cast(factory.getProxy(target.getClass().getClassLoader()));
    }
  }
}

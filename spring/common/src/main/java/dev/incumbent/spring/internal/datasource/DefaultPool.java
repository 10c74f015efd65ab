package dev.incumbent.spring.internal.datasource;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Enlarges the HikariCP pool that Spring Boot creates, if the application has not set its size. A
 * pool that the application declares is never changed: a size of ten may be deliberate there.
 */
public record DefaultPool(ConfigurableListableBeanFactory beans, Environment environment) {
  /** Returns whether the pool was enlarged. */
  boolean enlarge(String bean, DataSource pool, int connections) throws SQLException {
    return isCreatedByBoot(bean)
        && !Binder.get(environment).bind(PoolBudget.PROPERTY, String.class).isBound()
        && Hikari.enlarge(pool, connections);
  }

  /** The configuration class is in different packages in Spring Boot 3 and 4. */
  private boolean isCreatedByBoot(String bean) {
    String factory =
        beans.containsBeanDefinition(bean)
            ? String.valueOf(beans.getMergedBeanDefinition(bean).getFactoryBeanName())
            : "";
    return factory.startsWith("org.springframework.boot.")
        && factory.endsWith(".DataSourceConfiguration$Hikari")
        && ClassUtils.isPresent("com.zaxxer.hikari.HikariDataSource", getClass().getClassLoader());
  }

  /** Loaded only if the library is present. */
  private static final class Hikari {
    static boolean enlarge(DataSource pool, int connections) throws SQLException {
      if (!pool.isWrapperFor(HikariDataSource.class)) {
        return false;
      }
      HikariDataSource hikari = pool.unwrap(HikariDataSource.class);
      if (hikari.getMaximumPoolSize() != PoolBudget.DEFAULT_SIZE) {
        return false;
      }
      hikari.setMaximumPoolSize(PoolBudget.DEFAULT_SIZE + connections);
      return true;
    }
  }
}

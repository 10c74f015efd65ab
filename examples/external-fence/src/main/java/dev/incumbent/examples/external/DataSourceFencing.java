package dev.incumbent.examples.external;

import dev.incumbent.fence.jdbc.FencedDataSource;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Wraps the bean {@code dataSource} in a fence. Incumbent's starter would do that itself. */
public final class DataSourceFencing implements BeanPostProcessor {
  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (!name.equals("dataSource")) {
      return bean;
    }
    FencedDataSource database = FencedDataSource.of((DataSource) bean);
    try {
      database.create(); // or use the migration
    } catch (SQLException e) {
      throw new BeanCreationException(name, "The fence's table could not be created", e);
    }
    return database;
  }
}

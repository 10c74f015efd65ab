package dev.incumbent.examples.micronaut;

import dev.incumbent.fence.jdbc.FencedDataSource;
import io.micronaut.context.event.BeanCreatedEvent;
import io.micronaut.context.event.BeanCreatedEventListener;
import io.micronaut.core.annotation.Order;
import io.micronaut.core.order.Ordered;
import jakarta.inject.Singleton;
import javax.sql.DataSource;

// docs begin
@Singleton
@Order(Ordered.HIGHEST_PRECEDENCE) // before Micronaut wraps the pool for its transactions
class PoolFencing implements BeanCreatedEventListener<DataSource> {
  @Override
  public DataSource onCreated(BeanCreatedEvent<DataSource> event) {
    String name = event.getBeanDefinition().getBeanName().orElse("default");
    return name.equals("default") ? FencedDataSource.of(event.getBean()) : event.getBean();
  }
}
// docs end

package dev.incumbent.spring;

import dev.incumbent.Incumbent;
import dev.incumbent.micrometer.IncumbentMetrics;
import dev.incumbent.micrometer.LockMetrics;
import dev.incumbent.micrometer.RefusedWrites;
import dev.incumbent.spi.Counters;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Publishes leadership and fence metrics to the application's meter registries. */
@AutoConfiguration(after = IncumbentAutoConfiguration.class)
@ConditionalOnClass(MeterRegistry.class)
@ConditionalOnBean(Incumbent.class)
public class IncumbentMetricsAutoConfiguration {
  @Bean
  IncumbentMetrics incumbentMetrics(Incumbent incumbent) {
    return new IncumbentMetrics(incumbent);
  }

  @Bean
  @ConditionalOnMissingBean
  static LockMetrics incumbentLockMetrics() {
    return new LockMetrics();
  }

  /** Static and without dependencies, because the fence is created early, with the data source. */
  @Bean
  @ConditionalOnMissingBean(Counters.class)
  static RefusedWrites refusedWrites() {
    return new RefusedWrites();
  }
}

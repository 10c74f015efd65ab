package dev.incumbent.spring.boot4;

import dev.incumbent.spring.IncumbentAutoConfiguration;
import dev.incumbent.spring.ReplicaStatus;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/**
 * Registers a Spring Boot 4 health indicator that distinguishes a standby from a replica that
 * cannot reach the coordinator.
 */
@AutoConfiguration(after = IncumbentAutoConfiguration.class)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnBean(ReplicaStatus.class)
public class Boot4HealthAutoConfiguration {
  @Bean
  @ConditionalOnEnabledHealthIndicator("incumbent")
  HealthIndicator incumbentHealthIndicator(ReplicaStatus status) {
    return () -> Health.status(status.healthStatus()).withDetails(status.details()).build();
  }
}

package dev.incumbent.spring;

import java.util.Map;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;

/** Adds the leader of each election to the Actuator info endpoint. */
@AutoConfiguration(after = IncumbentAutoConfiguration.class)
@ConditionalOnClass(InfoContributor.class)
@ConditionalOnBean(ReplicaStatus.class)
public class IncumbentInfoAutoConfiguration {
  @Bean
  @ConditionalOnProperty(
      name = "management.info.incumbent.enabled",
      havingValue = "true",
      matchIfMissing = true)
  InfoContributor incumbentInfoContributor(ReplicaStatus status) {
    return builder -> builder.withDetail("incumbent", Map.of("leaders", status.leaders()));
  }
}

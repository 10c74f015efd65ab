package dev.incumbent.spring;

import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;

/**
 * Hides the components of {@link LeaderLifecycle} beans from the context, whose {@code start()}
 * would start them on a standby, and whose {@code stop()} would stop them without the leadership.
 */
@AutoConfiguration(
    after = IncumbentAutoConfiguration.class,
    before = LifecycleAutoConfiguration.class)
@ConditionalOnBean({LeaderLifecycle.class, LeaderElections.class})
@EnableConfigurationProperties(LifecycleProperties.class)
class LeaderLifecycleAutoConfiguration {
  private static final String PROCESSOR = AbstractApplicationContext.LIFECYCLE_PROCESSOR_BEAN_NAME;

  @Bean(PROCESSOR)
  @ConditionalOnMissingBean(name = PROCESSOR, search = SearchStrategy.CURRENT)
  DefaultLifecycleProcessor lifecycleProcessor(
      LifecycleProperties properties, ObjectProvider<LeaderElections> provider) {
    LeaderElections elections = provider.getObject();
    DefaultLifecycleProcessor processor =
        new DefaultLifecycleProcessor() {
          @Override
          protected Map<String, Lifecycle> getLifecycleBeans() {
            Map<String, Lifecycle> beans = super.getLifecycleBeans();
            elections.bindComponents().forEach(it -> beans.values().removeIf(it::controls));
            return beans;
          }
        };
    processor.setTimeoutPerShutdownPhase(properties.getTimeoutPerShutdownPhase().toMillis());
    return processor;
  }
}

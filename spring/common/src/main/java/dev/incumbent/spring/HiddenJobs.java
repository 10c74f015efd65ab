package dev.incumbent.spring;

import dev.incumbent.spring.internal.Misuses;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Reports the jobs that are not scheduled because their bean's declared type hides them. */
final class HiddenJobs implements BeanPostProcessor {
  private final BeanFactory beans;
  private final Set<Class<?>> seen = ConcurrentHashMap.newKeySet();
  private final Map<String, String> beansByJob = new ConcurrentHashMap<>();
  private volatile @Nullable List<String> found;

  HiddenJobs(BeanFactory beans) {
    this.beans = beans;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    Class<?> type = AopUtils.getTargetClass(bean);
    if (seen.add(type)) {
      for (ClusterJob job : ClusterJobRegistrar.annotated(type, ClusterJob.class).values()) {
        beansByJob.put(job.name(), String.valueOf(beanName));
        check(job.name(), String.valueOf(beanName));
      }
    }
    return bean;
  }

  /** Takes the names, as annotated, of the jobs that were found at startup. */
  void reportAllExcept(List<String> jobs) {
    found = jobs;
    beansByJob.forEach(this::check);
  }

  private void check(String job, String bean) {
    if (found != null && !found.contains(job)) {
      String cause =
          "Job '%s' is never scheduled, because the class of bean '%s' was unknown at startup. Declare that class as the type of its @Bean method or FactoryBean.";
      beans.getBean(Misuses.class).report(bean, cause.formatted(job, bean));
    }
  }
}

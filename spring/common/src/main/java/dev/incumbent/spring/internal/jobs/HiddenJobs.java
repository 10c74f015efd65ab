package dev.incumbent.spring.internal.jobs;

import dev.incumbent.spring.internal.BeanMethods;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Rejects a bean whose declared type hides a job, which would never be scheduled. */
public final class HiddenJobs implements BeanPostProcessor {
  private final Set<Class<?>> seen = ConcurrentHashMap.newKeySet();
  private final Map<String, String> beansByJob = new ConcurrentHashMap<>();
  private volatile @Nullable List<String> found;

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    Class<?> type = AopUtils.getTargetClass(bean);
    if (!seen.contains(type)) {
      for (var annotation : ClusterJobMethod.ANNOTATIONS) {
        for (var declared : BeanMethods.annotated(type, annotation).values()) {
          String job = ClusterJobMethod.options(declared).name();
          beansByJob.put(job, String.valueOf(beanName));
          check(job, String.valueOf(beanName));
        }
      }
      seen.add(type);
    }
    return bean;
  }

  /** Takes the names, as annotated, of the jobs that were found at startup. */
  void rejectAllExcept(List<String> jobs) {
    found = jobs;
    beansByJob.forEach(this::check);
  }

  private void check(String job, String bean) {
    if (found != null && !found.contains(job)) {
      String cause =
          "Job '%s' is never scheduled, because the class of bean '%s' was unknown at startup. Declare that class as the type of its @Bean method or FactoryBean.";
      throw new IllegalStateException(cause.formatted(job, bean));
    }
  }
}

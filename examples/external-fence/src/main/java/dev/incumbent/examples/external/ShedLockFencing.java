package dev.incumbent.examples.external;

import dev.incumbent.fence.jdbc.FencedDataSource;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.spring.ExtendedLockConfigurationExtractor;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;
import org.springframework.util.ReflectionUtils;

/**
 * Fences the methods that have {@link Fenced}. Import it with {@link DataSourceFencing}, and set
 * {@code @EnableSchedulerLock(order = 0)}: first the lock, then the fence, then the transaction.
 */
public final class ShedLockFencing {
  /** Put this beside {@code @SchedulerLock}. */
  @Target(ElementType.METHOD)
  @Retention(RetentionPolicy.RUNTIME)
  public @interface Fenced {}

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static Advisor fenceLockedMethods(BeanFactory beans) {
    Map<String, ExternalFence> fences = new ConcurrentHashMap<>();
    MethodInterceptor advice =
        call -> {
          LockAssert.assertLocked(); // Outside the lock, every replica would claim.
          FencedDataSource database =
              beans.getBean(DataSource.class).unwrap(FencedDataSource.class);
          return fences
              .computeIfAbsent(lockName(beans, call), name -> new ExternalFence(database, name))
              .asHolder(() -> true, () -> proceed(call)); // ShedLock cannot be asked.
        };
    DefaultPointcutAdvisor advisor =
        new DefaultPointcutAdvisor(
            new AnnotationMatchingPointcut(null, Fenced.class, true), advice);
    advisor.setOrder(1);
    return advisor;
  }

  private static String lockName(BeanFactory beans, MethodInvocation call) {
    return beans
        .getBean(ExtendedLockConfigurationExtractor.class)
        .getLockConfiguration(call.getThis(), call.getMethod(), call.getArguments())
        .orElseThrow(() -> new IllegalStateException(call.getMethod() + " has no @SchedulerLock"))
        .getName();
  }

  private static Object proceed(MethodInvocation call) throws Exception {
    try {
      return call.proceed();
    } catch (Throwable e) {
      ReflectionUtils.rethrowException(e);
      throw new AssertionError(e);
    }
  }
}

package dev.incumbent.spring.comparison;

import dev.incumbent.spring.comparison.Entities.Purchase;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.Ordered;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.Query;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** A web application with Spring Boot's defaults. Its one page runs the current scenario. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableCaching
@EnableJpaRepositories(considerNestedRepositories = true)
@Import({
  Methods.Locked.class,
  Methods.Leading.class,
  Methods.Scheduled.class,
  ShopApplication.Listeners.class
})
class ShopApplication {
  @Bean
  Methods plain() {
    return new Methods();
  }

  @Bean
  CacheManager caches() {
    return new ConcurrentMapCacheManager();
  }

  /** Repeats a call once. Boot 3 and 4 have no {@code @Retryable} in common. */
  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static Advisor retry() {
    return outsideTransactions(
        "retried",
        call -> {
          try {
            return ((ProxyMethodInvocation) call).invocableClone().proceed();
          } catch (CancellationException _) {
            return call.proceed();
          }
        });
  }

  static Advisor outsideTransactions(String methods, MethodInterceptor advice) {
    var advisor = new NameMatchMethodPointcutAdvisor(advice);
    advisor.setMappedName(methods);
    advisor.setOrder(Ordered.HIGHEST_PRECEDENCE);
    return advisor;
  }

  interface Purchases extends JpaRepository<Purchase, Long> {
    @Modifying(clearAutomatically = true)
    @Query("update Purchase set paid = true where id = :id")
    void payInBulk(long id);
  }

  @RestController
  static class Page {
    volatile Supplier<Object> scenario = () -> "";

    @PostMapping("/")
    String handle() {
      try {
        return String.valueOf(scenario.get());
      } catch (RuntimeException e) {
        return "failed: " + NestedExceptionUtils.getMostSpecificCause(e);
      }
    }
  }

  record BeforeCommit(Runnable action) {}

  record AfterCommit(Runnable action) {}

  record AfterRollback(Runnable action) {}

  static class Listeners {
    @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
    void on(BeforeCommit event) {
      event.action().run();
    }

    @TransactionalEventListener
    void on(AfterCommit event) {
      event.action().run();
    }

    @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
    void on(AfterRollback event) {
      event.action().run();
    }
  }

  public static class Tenants implements CurrentTenantIdentifierResolver<String> {
    static final ThreadLocal<String> CURRENT = ThreadLocal.withInitial(() -> "a");

    @Override
    public String resolveCurrentTenantIdentifier() {
      return CURRENT.get();
    }

    @Override
    public boolean validateExistingCurrentSessions() {
      return false;
    }
  }
}

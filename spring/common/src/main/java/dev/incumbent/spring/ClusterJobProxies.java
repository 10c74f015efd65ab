package dev.incumbent.spring;

import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.util.ReflectionUtils;

/**
 * Gives a job's bean a proxy, on which {@link ClusterJobMethod} can see direct calls. That only
 * serves a warning, so a bean that a proxy could break gets none.
 */
final class ClusterJobProxies implements SmartInstantiationAwareBeanPostProcessor {
  /** A name recurs for a circular reference, and for a bean that is not a singleton. */
  private final Set<String> seen = ConcurrentHashMap.newKeySet();

  @Override
  public Object getEarlyBeanReference(Object bean, String beanName) {
    seen.add(beanName);
    return bean;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    if (AopUtils.isAopProxy(bean)
        || !seen.add(beanName)
        || ClusterJobRegistrar.annotated(bean.getClass(), ClusterJob.class).isEmpty()
        || ClusterJobMethod.isMock(bean)
        || canBypassProxy(bean.getClass())) {
      return bean;
    }
    ProxyFactory proxy = new ProxyFactory(bean);
    proxy.setProxyTargetClass(true);
    try {
      return proxy.getProxy(bean.getClass().getClassLoader());
    } catch (RuntimeException e) {
      return bean; // Its class cannot have a subclass.
    }
  }

  /** Whether other code, or a framework that follows an annotation, would see its empty fields. */
  private static boolean canBypassProxy(Class<?> type) {
    List<Member> exposed = new ArrayList<>();
    ReflectionUtils.doWithFields(type, exposed::add, it -> type.isMemberClass() || !isPrivate(it));
    ReflectionUtils.doWithMethods(
        type,
        exposed::add,
        it -> isPrivate(it) ? it.getAnnotations().length > 0 : Modifier.isFinal(it.getModifiers()));
    return exposed.stream()
        .anyMatch(
            it -> !Modifier.isStatic(it.getModifiers()) && it.getDeclaringClass() != Object.class);
  }

  private static boolean isPrivate(Member member) {
    return Modifier.isPrivate(member.getModifiers());
  }
}

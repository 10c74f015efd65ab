package dev.incumbent.spring.internal.jobs;

import static org.springframework.core.annotation.AnnotatedElementUtils.hasAnnotation;
import static org.springframework.util.ReflectionUtils.getDeclaredMethods;

import dev.incumbent.spring.ClusterJob;
import dev.incumbent.spring.internal.BeanMethods;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;

/**
 * Gives a job's bean a proxy, on which {@link ClusterJobMethod} can see direct calls. That only
 * serves a warning, so a bean that a proxy could break gets none.
 */
public final class ClusterJobProxies implements SmartInstantiationAwareBeanPostProcessor {
  private final Set<String> injectedEarly = ConcurrentHashMap.newKeySet();

  @Override
  public Object getEarlyBeanReference(Object bean, String beanName) {
    injectedEarly.add(beanName);
    return bean;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    if (!exposesOnlyJobs(bean.getClass())
        || injectedEarly.contains(String.valueOf(beanName))
        || BeanMethods.isMock(bean)) {
      return bean;
    }
    ProxyFactory proxy = new ProxyFactory(bean);
    proxy.setProxyTargetClass(true);
    try {
      return proxy.getProxy(bean.getClass().getClassLoader());
    } catch (RuntimeException _) {
      return bean; // Its class cannot have a subclass.
    }
  }

  /**
   * Whether other code can do nothing with the bean but call its jobs. A proxy has empty fields and
   * its own class and monitor, and it wraps undeclared exceptions.
   */
  private static boolean exposesOnlyJobs(Class<?> type) {
    return type.getSuperclass() == Object.class
        && type.getInterfaces().length == 0
        && Stream.of(getDeclaredMethods(type)).anyMatch(it -> hasAnnotation(it, ClusterJob.class))
        && Stream.of(getDeclaredMethods(type)).allMatch(ClusterJobProxies::isJobOrHelper)
        && Stream.of(type.getDeclaredFields())
            .map(Field::getModifiers)
            .filter(it -> !Modifier.isStatic(it))
            .allMatch(it -> Modifier.isPrivate(it) && type.getNestMembers().length == 1);
  }

  private static boolean isJobOrHelper(Method method) {
    boolean isHelper =
        Modifier.isPrivate(method.getModifiers()) && method.getAnnotations().length == 0;
    return (isHelper || hasAnnotation(method, ClusterJob.class))
        && !Modifier.isSynchronized(method.getModifiers());
  }
}

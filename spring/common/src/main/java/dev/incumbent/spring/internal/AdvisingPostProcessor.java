package dev.incumbent.spring.internal;

import dev.incumbent.internal.Misuses;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Advises the beans that {@code @Transactional} can reach, and rejects the others.
 *
 * <p>A bean in a circular reference is injected before it is initialized. Spring keeps that early
 * proxy only if post-processing ends with the plain bean. But schedulers, message listeners and
 * {@code @Async} use the object that their post-processor receives. So they get the early proxy,
 * and {@link Unwrapper} restores the plain bean after them.
 */
@SuppressWarnings("ReferenceEquality") // Of beans and their proxies.
public abstract class AdvisingPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor
    implements SmartInitializingSingleton {
  private static final long serialVersionUID = 1L;
  private static final String TEST_OVERRIDES = "org.springframework.test.context.bean.override";

  private record Swap(Object bean, Object proxy) {}

  protected final transient ConfigurableListableBeanFactory beans;
  private final transient Map<String, Object> plainBeans = new ConcurrentHashMap<>();
  private final transient Map<String, Object> earlyProxies = new ConcurrentHashMap<>();
  private final transient Map<String, Swap> swaps = new ConcurrentHashMap<>();
  private final transient Unwrapper unwrapper = new Unwrapper();
  private final transient AtomicBoolean isActive = new AtomicBoolean();

  /** The beans that were created before this post-processor became active. */
  private final transient Set<String> missed = ConcurrentHashMap.newKeySet();

  protected AdvisingPostProcessor(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
    setBeforeExistingAdvisors(true);
    setOrder(LOWEST_PRECEDENCE - 1);
    setProxyTargetClass(true);
  }

  /** Validates and registers the annotated methods of an initialized bean. */
  protected abstract void register(Class<?> type, String beanName);

  /** Adds the advice to the bean's proxy, or creates one. */
  protected Object advise(Object bean, String beanName) {
    return super.postProcessAfterInitialization(bean, beanName);
  }

  @Override
  public boolean postProcessAfterInstantiation(Object bean, String beanName) {
    if (beans.containsBeanDefinition(beanName) && needsAdvice(bean)) {
      plainBeans.put(beanName, bean);
      earlyProxies.remove(beanName); // An earlier attempt to create it can have failed.
    }
    return true;
  }

  @Override
  public Object getEarlyBeanReference(Object bean, String beanName) {
    if (!needsAdvice(bean)) {
      return bean;
    }
    Object proxy = advise(preferClassProxy(bean), beanName);
    earlyProxies.put(beanName, proxy);
    beans.addBeanPostProcessor(unwrapper); // Or moves it to the end.
    return proxy;
  }

  /** In a cycle, Spring accepts scheduled methods and listeners that no interface declares. */
  private Object preferClassProxy(Object bean) {
    Class<?> type = AopUtils.getTargetClass(bean);
    if (!(bean instanceof Advised advised && AopUtils.isJdkDynamicProxy(bean))
        || AopProxyUtils.getSingletonTarget(bean) == null
        || Modifier.isFinal(type.getModifiers())
        || Stream.of(type.getMethods())
            .filter(it -> it.getDeclaringClass() != Object.class)
            .anyMatch(it -> Modifier.isFinal(it.getModifiers()))) {
      return bean;
    }
    ProxyFactory proxy = new ProxyFactory(advised.getProxiedInterfaces());
    proxy.setTargetSource(advised.getTargetSource());
    proxy.addAdvisors(advised.getAdvisors());
    proxy.setExposeProxy(advised.isExposeProxy());
    proxy.setProxyTargetClass(true);
    return proxy.getProxy(getProxyClassLoader());
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    if (!isActive.getAndSet(true)) {
      Stream.of(beans.getBeanDefinitionNames()).filter(this::wasCreated).forEach(missed::add);
    }
    if (!needsAdvice(bean)) {
      return bean;
    }
    String name = String.valueOf(beanName); // Job factories for Quartz pass none.
    if (beans.containsSingleton(name)) {
      missed.remove(name); // Only its FactoryBean was created early.
    }
    register(annotatedType(bean), name);
    Object early = earlyProxies.remove(name);
    Object plain = plainBeans.remove(name);
    if (early != null && (bean == plain || bean == early)) {
      swaps.put(name, new Swap(bean, early));
      return early;
    }
    if (early != null) {
      report(name, "is in a circular reference, and has two proxies with different advice");
    }
    return advise(bean, beanName);
  }

  private boolean wasCreated(String name) {
    return beans.containsSingleton(name)
        || (beans.getDependentBeans(name).length > 0
            && beans.getBeanDefinition(name).isPrototype());
  }

  private boolean needsAdvice(Object bean) {
    return !(bean instanceof AopInfrastructureBean) && isEligible(annotatedType(bean));
  }

  /** The target of a repository's proxy does not have the repository's methods. */
  private Class<?> annotatedType(Object bean) {
    Class<?> target = AopUtils.getTargetClass(bean);
    return isEligible(target) ? target : bean.getClass();
  }

  @Override
  public void afterSingletonsInstantiated() {
    for (String name : missed) {
      Class<?> type = beans.containsBean(name) ? beans.getType(name, false) : null;
      if (type != null
          && isEligible(type)
          && (!beans.containsSingleton(name) || lacksAdvice(name))) {
        rejectEarlyBean(name);
      }
    }
  }

  /** A test's {@code @TestBean} is registered without post-processing too, and is no mistake. */
  private void rejectEarlyBean(String name) {
    String problem =
        "was created before the post-processors, so Incumbent's annotations on it have no effect";
    if (Stream.of(beans.getSingletonNames()).noneMatch(it -> it.startsWith(TEST_OVERRIDES))) {
      throw new IllegalStateException(describe(name, problem));
    }
    report(name, problem);
  }

  private boolean lacksAdvice(String singleton) {
    Object bean = beans.getBean(singleton); // A FactoryBean may create it only now.
    return missed.contains(singleton) && needsAdvice(bean) && !BeanMethods.isMock(bean);
  }

  private void report(String name, String problem) {
    beans.getBean(Misuses.class).report(name, describe(name, problem));
  }

  private static String describe(String name, String problem) {
    return "Bean '%s' %s. Inject it with @Lazy.".formatted(name, problem);
  }

  private final class Unwrapper implements BeanPostProcessor {
    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
      Swap swap = swaps.remove(String.valueOf(beanName));
      return swap != null && swap.proxy() == bean ? swap.bean() : bean;
    }
  }
}

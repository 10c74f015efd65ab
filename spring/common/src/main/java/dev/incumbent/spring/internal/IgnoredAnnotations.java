package dev.incumbent.spring.internal;

import dev.incumbent.internal.Misuses;
import dev.incumbent.spring.ClusterJob;
import dev.incumbent.spring.ClusterLock;
import dev.incumbent.spring.LeaderLifecycle;
import dev.incumbent.spring.LeaderOnly;
import dev.incumbent.spring.PerShard;
import dev.incumbent.spring.QueuedJob;
import dev.incumbent.spring.Unfenced;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * Warns of each annotated method and {@link LeaderLifecycle} bean whose auto-configuration is not
 * active, and of an unsupported Spring Boot. It is not an auto-configuration itself, so that it
 * cannot be excluded with them.
 */
public final class IgnoredAnnotations
    implements ApplicationContextInitializer<ConfigurableApplicationContext> {
  private static final String IGNORED =
      "%s is ignored, so %s: Incumbent's auto-configuration is not active. Do not exclude it; to keep a replica from leading, set incumbent.campaign=false.";

  /**
   * @param bean the name of the bean that implements the annotation
   */
  private record Feature(Class<? extends Annotation> annotation, String bean, String effect) {}

  private static final List<Feature> FEATURES =
      List.of(
          new Feature(LeaderOnly.class, "leaderOnlyPostProcessor", "runs on every replica"),
          new Feature(ClusterLock.class, "leaderOnlyPostProcessor", "runs without its lock"),
          new Feature(PerShard.class, "perShardPostProcessor", "runs on every replica"),
          new Feature(ClusterJob.class, "clusterJobRegistrar", "is never scheduled"),
          new Feature(QueuedJob.class, "clusterJobRegistrar", "never runs"));

  /** Not the bean, which is missing without the auto-configuration. */
  private final Misuses misuses = new Misuses(LeaderOnly.class.getPackageName());

  @Override
  public void initialize(ConfigurableApplicationContext context) {
    warnOfVersion(SpringBootVersion.getVersion());
    context.addBeanFactoryPostProcessor(beans -> beans.addBeanPostProcessor(warning(beans)));
  }

  public void warnOfVersion(String boot) {
    if (!boot.startsWith("3.5.") && !boot.startsWith("4.")) {
      misuses.warnOnce(
          LeaderOnly.class, "Incumbent does not support Spring Boot " + boot + ". Use 3.5 or 4.");
    }
  }

  private BeanPostProcessor warning(ConfigurableListableBeanFactory beans) {
    Set<Class<?>> seen = ConcurrentHashMap.newKeySet();
    return new BeanPostProcessor() {
      @Override
      public Object postProcessAfterInitialization(Object bean, String beanName) {
        if (bean instanceof LeaderLifecycle && !beans.containsLocalBean("leaderElections")) {
          warn("LeaderLifecycle '" + beanName + "'", "its component never starts");
        }
        if (seen.add(bean.getClass())) {
          FEATURES.forEach(it -> rejectOnClass(bean.getClass(), it.annotation()));
          rejectOnClass(bean.getClass(), Unfenced.class);
          FEATURES.stream()
              .filter(it -> !beans.containsLocalBean(it.bean()))
              .forEach(it -> warn(bean.getClass(), it));
        }
        return bean;
      }
    };
  }

  /** The compiler cannot prevent this for a composed annotation. */
  private static void rejectOnClass(Class<?> type, Class<? extends Annotation> annotation) {
    if (AnnotatedElementUtils.hasAnnotation(type, annotation)) {
      throw new IllegalStateException(
          "@%s has no effect on the class %s. Move the annotation that declares it to methods."
              .formatted(annotation.getSimpleName(), type.getName()));
    }
  }

  private void warn(Class<?> type, Feature feature) {
    for (Method method : BeanMethods.annotated(type, feature.annotation()).keySet()) {
      warn(
          "@" + feature.annotation().getSimpleName(),
          BeanMethods.name(method) + " " + feature.effect());
    }
  }

  private void warn(String ignored, String effect) {
    misuses.warnOnce(LeaderOnly.class, IGNORED.formatted(ignored, effect));
  }
}

package dev.incumbent.spring.internal;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotationPredicates;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.util.ClassUtils;

/** Finds the annotated methods of beans, and checks what every annotation requires of them. */
public final class BeanMethods {
  private BeanMethods() {}

  public static <A extends Annotation> Map<Method, A> annotated(
      Class<?> type, Class<A> annotation) {
    MethodIntrospector.MetadataLookup<A> lookup =
        method -> AnnotatedElementUtils.findMergedAnnotation(method, annotation);
    return AnnotationUtils.isCandidateClass(type, annotation)
        ? MethodIntrospector.selectMethods(type, lookup)
        : Map.of();
  }

  public static String name(Method method) {
    return method.getDeclaringClass().getSimpleName() + "." + method.getName() + "()";
  }

  /** Rejects an annotation that a proxy cannot apply, or that another of its type hides. */
  public static void requireEffective(Method method, Class<? extends Annotation> type) {
    String annotation = "@" + type.getSimpleName();
    Stream<? extends MergedAnnotation<?>> nearest =
        MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY).stream(type)
            .filter(MergedAnnotationPredicates.firstRunOf(MergedAnnotation::getAggregateIndex));
    if (nearest.map(MergedAnnotation::synthesize).distinct().count() > 1) {
      throw new IllegalStateException(
          "%s on %s is declared more than once, but only one can apply. Keep one of the annotations that declare it."
              .formatted(annotation, name(method)));
    }
    if ((method.getModifiers() & (Modifier.FINAL | Modifier.PRIVATE | Modifier.STATIC)) != 0) {
      throw new IllegalStateException(
          annotation
              + " on "
              + name(method)
              + " has no effect, because it is final, private or static. Put it on a method that"
              + " a subclass can override.");
    }
  }

  public static void requireNotSuspending(Method method, String annotation) {
    if (KotlinDetector.isSuspendingFunction(method)) {
      throw new IllegalStateException(
          "%s on %s would end at its first suspension. Remove 'suspend', and call the coroutine in runBlocking(PropagationContextElement()). Call a locked method from coroutines only on Dispatchers.IO."
              .formatted(annotation, name(method)));
    }
  }

  public static void requireDoneOnReturn(
      Method method, String annotation, ConfigurableListableBeanFactory beans) {
    Class<?> returned = method.getReturnType();
    boolean isAsync = isAsync(method);
    if (!isAsync && isDeferred(returned)) {
      throw new IllegalStateException(
          annotation
              + " on "
              + name(method)
              + " ends when it returns, but its "
              + returned.getSimpleName()
              + " continues after that. Finish the work before returning, or use @Async.");
    }
    if (isAsync && beans.containsBean(TaskManagementConfigUtils.ASYNC_EXECUTION_ASPECT_BEAN_NAME)) {
      throw new IllegalStateException(
          name(method)
              + " would run without its leadership, because @Async is woven in with AspectJ. Move"
              + " "
              + annotation
              + " to a method of another bean, and call that from the @Async method.");
    }
  }

  public static boolean isAsync(Method method) {
    return AnnotatedElementUtils.hasAnnotation(method, Async.class)
        || AnnotatedElementUtils.hasAnnotation(method.getDeclaringClass(), Async.class);
  }

  public static boolean isDeferred(Class<?> returned) {
    return Future.class.isAssignableFrom(returned)
        || CompletionStage.class.isAssignableFrom(returned)
        || Flow.Publisher.class.isAssignableFrom(returned)
        // Spring has an adapter for it only with kotlinx-coroutines-reactor.
        || isSubtype(returned, "kotlinx.coroutines.flow.Flow")
        || ReactiveAdapterRegistry.getSharedInstance().getAdapter(returned) != null;
  }

  /** By the interface's name, because its library does not have to be present. */
  public static boolean isSubtype(Class<?> type, String name) {
    return type.getName().equals(name)
        || Stream.of(type.getInterfaces()).anyMatch(it -> isSubtype(it, name));
  }

  public static boolean isSchedulingOn(ConfigurableListableBeanFactory beans) {
    return beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, true, false).length
        > 0;
  }

  /** Whether it is a mock or a spy of Mockito, whose class can be the original one. */
  public static boolean isMock(Object bean) {
    try {
      Class<?> mockito = ClassUtils.forName("org.mockito.Mockito", null);
      Method details = mockito.getMethod("mockingDetails", Object.class);
      Method isMock = details.getReturnType().getMethod("isMock");
      return Boolean.TRUE.equals(isMock.invoke(details.invoke(null, bean)));
    } catch (ReflectiveOperationException | LinkageError _) {
      return false;
    }
  }
}

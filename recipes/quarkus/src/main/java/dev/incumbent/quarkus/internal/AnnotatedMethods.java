package dev.incumbent.quarkus.internal;

import dev.incumbent.error.RejectedException;
import dev.incumbent.quarkus.ClusterJob;
import dev.incumbent.quarkus.ClusterLock;
import dev.incumbent.quarkus.LeaderOnly;
import dev.incumbent.quarkus.LockKey;
import io.quarkus.arc.Arc;
import io.quarkus.arc.InjectableBean;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.build.compatible.spi.Parameters;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticBeanCreator;
import jakarta.enterprise.inject.spi.Bean;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The annotated methods of the application's beans. Creating it rejects those that Quarkus would
 * not intercept, or whose work would outlast the call.
 */
public final class AnnotatedMethods {
  static final List<Class<? extends Annotation>> ANNOTATIONS =
      List.of(LeaderOnly.class, ClusterJob.class, ClusterLock.class, LockKey.class);

  /** By name, because an application has only some of them. */
  private static final Pattern ASYNCHRONOUS =
      Pattern.compile(
          "java\\.util\\.concurrent\\.(Future|CompletionStage|Flow\\$Publisher)|io\\.smallrye\\.mutiny\\.Uni"
              + "|org\\.reactivestreams\\.Publisher|io\\.vertx\\.core\\.Future"
              + "|kotlin\\.coroutines\\.Continuation|kotlinx\\.coroutines\\.(Job|flow\\.Flow)");

  record BeanMethod(Bean<?> bean, Method method) {}

  private final List<BeanMethod> methods = new ArrayList<>();

  /** Creates it from the names of the beans' classes. */
  public static final class Creator implements SyntheticBeanCreator<AnnotatedMethods> {
    @Override
    public AnnotatedMethods create(Instance<Object> lookup, Parameters parameters) {
      AnnotatedMethods found = new AnnotatedMethods();
      List<String> classes = List.of(parameters.get("classes", String[].class));
      Set<String> removed = new TreeSet<>(List.of(parameters.get("jobs", String[].class)));
      for (Bean<?> bean :
          Arc.container().beanManager().getBeans(Object.class, Any.Literal.INSTANCE)) {
        if (((InjectableBean<?>) bean).getKind() == InjectableBean.Kind.CLASS
            && classes.contains(bean.getBeanClass().getName())) {
          removed.remove(bean.getBeanClass().getName());
          find(bean.getBeanClass()).forEach(it -> found.methods.add(new BeanMethod(bean, it)));
        }
      }
      if (!removed.isEmpty()) {
        throw new IllegalStateException(
            "The jobs of %s would never run, because Quarkus has removed the bean as unused. Add @Unremovable to its class."
                .formatted(String.join(", ", removed)));
      }
      return found;
    }
  }

  /**
   * Passes on each method with the annotation, and names the method in what {@code use} rejects.
   */
  void forEach(Class<? extends Annotation> annotation, Consumer<BeanMethod> use) {
    for (BeanMethod it : methods) {
      try {
        if (it.method().isAnnotationPresent(annotation)) {
          use.accept(it);
        }
      } catch (IllegalArgumentException | DateTimeException | RejectedException e) {
        throw invalid(annotation, it.method(), String.valueOf(e.getMessage()));
      }
    }
  }

  /** Returns the annotated methods that a bean of this class has, without overridden ones. */
  static List<Method> find(Class<?> type) {
    Map<List<?>, Method> effective = new LinkedHashMap<>();
    for (Class<?> owner : supertypes(type).toList()) {
      for (Method method : owner.getDeclaredMethods()) {
        List<?> signature = List.of(method.getName(), List.of(method.getParameterTypes()));
        Method called = effective.computeIfAbsent(signature, any -> method);
        for (Class<? extends Annotation> annotation : ANNOTATIONS) {
          Optional<String> problem =
              has(method, annotation)
                  ? findProblem(type, method, called, annotation)
                  : Optional.empty();
          if (problem.isPresent()) {
            throw invalid(annotation, method, problem.get());
          }
        }
      }
    }
    return effective.values().stream()
        .filter(
            it -> ANNOTATIONS.stream().anyMatch(it::isAnnotationPresent) && !isGenericBridge(it))
        .toList();
  }

  private static Optional<String> findProblem(
      Class<?> type, Method method, Method called, Class<? extends Annotation> annotation) {
    int modifiers = method.getModifiers();
    boolean isVisible =
        Modifier.isPublic(modifiers)
            || Modifier.isProtected(modifiers)
            || method.getDeclaringClass().getPackageName().equals(type.getPackageName());
    String problem = null;
    if (!isVisible) {
      problem = "The bean's class is in another package, and cannot override it. Make it public.";
    } else if (!has(called, annotation)) {
      problem =
          "%s overrides it, and does not inherit the annotation. Repeat it there."
              .formatted(name(called));
    } else if (annotation == LockKey.class && !called.isAnnotationPresent(ClusterLock.class)) {
      problem = "The method takes no lock. Add @ClusterLock.";
    } else if (isAsynchronous(method)) {
      problem =
          "Its work can continue after it returns, unfenced. Make the method blocking, with a plain result.";
    }
    return Optional.ofNullable(problem);
  }

  private static boolean isAsynchronous(Method method) {
    return Stream.concat(
                supertypes(method.getReturnType()),
                Stream.of(method.getParameterTypes())
                    .filter(it -> it.getName().endsWith("Continuation")))
            .anyMatch(it -> ASYNCHRONOUS.matcher(it.getName()).matches())
        || has(method, "NonBlocking");
  }

  private static boolean has(Method method, Class<? extends Annotation> annotation) {
    return method.isAnnotationPresent(annotation)
        || Stream.of(method.getParameters()).anyMatch(it -> it.isAnnotationPresent(annotation));
  }

  /** Whether the method has an annotation whose simple name matches. */
  static boolean has(Method method, String simpleName) {
    return Stream.of(method.getAnnotations())
        .anyMatch(it -> it.annotationType().getSimpleName().matches(simpleName));
  }

  static boolean isScheduled(Method method) {
    return has(method, "Scheduled|Schedules");
  }

  /** Other bridges only make an inherited method public, and stand for it. */
  private static boolean isGenericBridge(Method method) {
    return method.isBridge()
        && Stream.of(method.getDeclaringClass().getDeclaredMethods())
            .anyMatch(
                it ->
                    !it.isBridge()
                        && it.getName().equals(method.getName())
                        && it.getParameterCount() == method.getParameterCount());
  }

  /** The type, its superclasses, and then their interfaces. */
  private static Stream<Class<?>> supertypes(Class<?> type) {
    List<Class<?>> classes =
        Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass).toList();
    return Stream.concat(
        classes.stream(),
        classes.stream()
            .flatMap(it -> Stream.of(it.getInterfaces()))
            .flatMap(AnnotatedMethods::supertypes));
  }

  static String name(Method method) {
    return method.getDeclaringClass().getSimpleName() + "." + method.getName() + "()";
  }

  private static IllegalStateException invalid(Class<?> annotation, Method method, String problem) {
    return new IllegalStateException(
        "@%s on %s: %s".formatted(annotation.getSimpleName(), name(method), problem));
  }
}

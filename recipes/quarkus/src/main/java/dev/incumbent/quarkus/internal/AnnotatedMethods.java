package dev.incumbent.quarkus.internal;

import static dev.incumbent.error.FailureCode.REJECTED;
import static dev.incumbent.quarkus.internal.QuarkusSettings.require;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.RejectedException;
import dev.incumbent.quarkus.ClusterJob;
import dev.incumbent.quarkus.ClusterLock;
import dev.incumbent.quarkus.LeaderOnly;
import dev.incumbent.quarkus.LockKey;
import dev.incumbent.quarkus.QueuedJob;
import io.quarkus.arc.Arc;
import io.quarkus.arc.ClientProxy;
import io.quarkus.arc.InjectableBean;
import io.quarkus.arc.InstanceHandle;
import io.quarkus.arc.ManagedContext;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.build.compatible.spi.Parameters;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticBeanCreator;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.transaction.Status;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.lang.annotation.Annotation;
import java.lang.reflect.InvocationTargetException;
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
import java.util.stream.Stream;

/**
 * The annotated methods of the application's beans. Creating it rejects those that Quarkus would
 * not intercept, or whose work would outlast the call.
 */
public final class AnnotatedMethods {
  static final List<Class<? extends Annotation>> ANNOTATIONS =
      List.of(
          LeaderOnly.class, ClusterJob.class, QueuedJob.class, ClusterLock.class, LockKey.class);

  /** By name, because an application has only some of them. */
  private static final String ASYNCHRONOUS =
      ".*\\.(concurrent\\.(Future|CompletionStage|Flow.Publisher)|mutiny\\.Uni|reactivestreams\\.Publisher|vertx\\.core\\.Future|coroutines\\.(Job|flow\\.Flow))";

  /**
   * @param loader the application's, through which Quarkus finds its configuration. Dev mode
   *     replaces it
   */
  record BeanMethod(Bean<?> bean, Method method, ClassLoader loader) {
    /** Calls it on one of Incumbent's threads, with its interceptors and a request context. */
    void invoke(Object[] arguments) throws Exception {
      ClassLoader before = Thread.currentThread().getContextClassLoader();
      Thread.currentThread().setContextClassLoader(loader);
      ManagedContext request = Arc.container().requestContext();
      request.activate();
      try (InstanceHandle<?> handle = Arc.container().instance((InjectableBean<?>) bean)) {
        method.setAccessible(true);
        method.invoke(ClientProxy.unwrap(handle.get()), arguments);
      } catch (InvocationTargetException e) {
        if (e.getCause() instanceof Error error) {
          throw error;
        }
        throw e.getCause() instanceof Exception cause ? cause : e;
      } finally {
        request.terminate();
        Thread.currentThread().setContextClassLoader(before);
      }
    }

    /** Whether an alternative subclass, such as a mock, has taken the bean's place. */
    boolean isReplaced() {
      BeanManager beans = Arc.container().beanManager();
      Class<?> type = bean.getBeanClass();
      Set<Bean<?>> all = beans.getBeans(type, Any.Literal.INSTANCE);
      Class<?> winner =
          all.stream().anyMatch(Bean::isAlternative) ? beans.resolve(all).getBeanClass() : type;
      return winner != type && type.isAssignableFrom(winner);
    }
  }

  private final List<BeanMethod> methods = new ArrayList<>();
  private boolean usesQueue;

  /** Creates it from the names of the beans' classes. */
  public static final class Creator implements SyntheticBeanCreator<AnnotatedMethods> {
    @Override
    public AnnotatedMethods create(Instance<Object> lookup, Parameters parameters) {
      AnnotatedMethods found = new AnnotatedMethods();
      found.usesQueue = parameters.get("queue", Boolean.class);
      List<String> classes = List.of(parameters.get("classes", String[].class));
      Set<String> removed = new TreeSet<>(List.of(parameters.get("jobs", String[].class)));
      ClassLoader loader = Thread.currentThread().getContextClassLoader();
      BeanManager beans = Arc.container().beanManager();
      for (Bean<?> bean : beans.getBeans(Object.class, Any.Literal.INSTANCE)) {
        if (((InjectableBean<?>) bean).getKind() == InjectableBean.Kind.CLASS
            && classes.contains(bean.getBeanClass().getName())) {
          removed.remove(bean.getBeanClass().getName());
          find(bean.getBeanClass())
              .forEach(it -> found.methods.add(new BeanMethod(bean, it, loader)));
        }
      }
      require(
          removed.isEmpty(),
          "Quarkus has removed the jobs of " + removed + " as unused. Add @Unremovable there.");
      return found;
    }
  }

  /**
   * Passes on each method with the annotation, and names the method in what {@code use} rejects.
   */
  void forEach(Class<? extends Annotation> annotation, Consumer<BeanMethod> use) {
    for (BeanMethod it : methods) {
      if (it.method().isAnnotationPresent(annotation)) {
        explain(annotation, it.method(), () -> use.accept(it));
      }
    }
  }

  /** Whether a class of the application refers to {@code JobQueue}. */
  boolean usesQueue() {
    return usesQueue;
  }

  private static void explain(Class<?> annotation, Method method, Runnable check) {
    try {
      check.run();
    } catch (IllegalArgumentException | DateTimeException | RejectedException e) {
      String where = "@" + annotation.getSimpleName() + " on " + name(method);
      throw new IllegalStateException(where + ": " + e.getMessage());
    }
  }

  /** Returns the annotated methods that a bean of this class has, without overridden ones. */
  static List<Method> find(Class<?> type) {
    Map<List<?>, Method> effective = new LinkedHashMap<>();
    for (Class<?> owner : supertypes(type).toList()) {
      for (Method method : owner.getDeclaredMethods()) {
        List<?> signature = List.of(method.getName(), List.of(method.getParameterTypes()));
        Method called = effective.computeIfAbsent(signature, _ -> method);
        ANNOTATIONS.stream()
            .filter(it -> has(method, it))
            .forEach(it -> explain(it, method, () -> check(type, method, called, it)));
      }
    }
    return effective.values().stream()
        .filter(it -> ANNOTATIONS.stream().anyMatch(it::isAnnotationPresent))
        .filter(it -> !isGenericBridge(it))
        .toList();
  }

  private static void check(
      Class<?> type, Method method, Method called, Class<? extends Annotation> annotation) {
    boolean isVisible = (method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0;
    require(
        isVisible || method.getDeclaringClass().getPackageName().equals(type.getPackageName()),
        "The bean's class is in another package, and cannot override it. Make it public.");
    require(
        has(called, annotation),
        name(called) + " overrides it, and does not inherit the annotation. Repeat it there.");
    require(
        !called.isDefault(),
        "Quarkus ignores annotations on an interface's default method. Move it to the bean's class.");
    boolean isLocked = called.isAnnotationPresent(ClusterLock.class);
    require(isLocked || annotation != LockKey.class, "The method takes no lock. Add @ClusterLock.");
    require(
        annotation != LeaderOnly.class
            || !has(called, "Incomings?")
            || called.getAnnotation(LeaderOnly.class).broadcast(),
        "A standby would receive its share of the messages and drop them. Remove the annotation. If every replica receives every message, set broadcast = true instead.");
    boolean isAsynchronous =
        supertypes(method.getReturnType()).anyMatch(it -> it.getName().matches(ASYNCHRONOUS))
            || method.toString().contains("kotlin.coroutines.Continuation");
    require(
        !isAsynchronous && !has(method, "NonBlocking"),
        "Its work can continue after it returns, unfenced. Make the method blocking, with a plain result.");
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

  /** Other bridges only make an inherited method public, and stand for it. */
  private static boolean isGenericBridge(Method method) {
    return method.isBridge()
        && Stream.of(method.getDeclaringClass().getDeclaredMethods())
            .filter(it -> !it.isBridge() && it.getName().equals(method.getName()))
            .anyMatch(it -> it.getParameterCount() == method.getParameterCount());
  }

  /** The type, its superclasses, and then their interfaces. */
  private static Stream<Class<?>> supertypes(Class<?> type) {
    List<Class<?>> classes =
        Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass).toList();
    Stream<Class<?>> interfaces = classes.stream().flatMap(it -> Stream.of(it.getInterfaces()));
    return Stream.concat(classes.stream(), interfaces.flatMap(AnnotatedMethods::supertypes));
  }

  static String name(Method method) {
    return method.getDeclaringClass().getSimpleName() + "." + method.getName() + "()";
  }

  static RuntimeException notRun(FailureCode code, Method method, String why) {
    return Failure.of(code, name(method) + " did not run, because " + why).toException();
  }

  /** What the start has prepared for a method. */
  static <T> T prepared(Map<Method, T> all, Method method) {
    String why = "the application has not started. Call it from an observer of StartupEvent.";
    return Optional.ofNullable(all.get(method)).orElseThrow(() -> notRun(REJECTED, method, why));
  }

  /** Also after the transaction's end, while a {@code Transactional} method would still join it. */
  static boolean isInTransaction(Instance<TransactionSynchronizationRegistry> transactions) {
    return transactions.isResolvable()
        && transactions.get().getTransactionStatus() != Status.STATUS_NO_TRANSACTION;
  }
}

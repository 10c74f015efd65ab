package dev.incumbent.quarkus.internal;

import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.quarkus.ClusterJob;
import dev.incumbent.quarkus.ClusterLock;
import dev.incumbent.quarkus.LeaderOnly;
import dev.incumbent.quarkus.QueuedJob;
import dev.incumbent.quarkus.internal.JobMethods.JobInterceptor;
import dev.incumbent.quarkus.internal.JobMethods.QueuedInterceptor;
import dev.incumbent.quarkus.internal.LockMethods.LockInterceptor;
import jakarta.enterprise.inject.Default;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.build.compatible.spi.BeanInfo;
import jakarta.enterprise.inject.build.compatible.spi.BuildCompatibleExtension;
import jakarta.enterprise.inject.build.compatible.spi.ClassConfig;
import jakarta.enterprise.inject.build.compatible.spi.Discovery;
import jakarta.enterprise.inject.build.compatible.spi.Enhancement;
import jakarta.enterprise.inject.build.compatible.spi.InvokerFactory;
import jakarta.enterprise.inject.build.compatible.spi.Messages;
import jakarta.enterprise.inject.build.compatible.spi.MethodConfig;
import jakarta.enterprise.inject.build.compatible.spi.Registration;
import jakarta.enterprise.inject.build.compatible.spi.ScannedClasses;
import jakarta.enterprise.inject.build.compatible.spi.Synthesis;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticComponents;
import jakarta.enterprise.inject.build.compatible.spi.Validation;
import jakarta.enterprise.inject.literal.NamedLiteral;
import jakarta.enterprise.lang.model.declarations.ClassInfo;
import jakarta.enterprise.lang.model.declarations.MethodInfo;
import jakarta.enterprise.lang.model.types.ClassType;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.io.InputStream;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Does at build time what a Quarkus extension would: adds the module's beans, and finds the
 * application's annotated ones. The jar has no {@code beans.xml}, because some of its beans need
 * classes that an application may lack.
 */
public final class BeanDiscovery implements BuildCompatibleExtension {
  private static final String PACKAGE = "dev.incumbent.quarkus.internal.";
  private static final String QUALIFIER = "io.quarkus.agroal.DataSource";
  private static final String NO_EFFECT =
      "Incumbent's annotations have no effect on the private or static method %s.%s(). Remove that modifier.";

  private static final Map<String, Class<? extends Annotation>> INTERCEPTORS =
      Map.of(
          LeaderInterceptor.class.getName(), LeaderOnly.class,
          JobInterceptor.class.getName(), ClusterJob.class,
          QueuedInterceptor.class.getName(), QueuedJob.class,
          LockInterceptor.class.getName(), ClusterLock.class);

  /** A class with one of these is a bean, unless the application has turned it off. */
  private static final Pattern BEAN_ANNOTATION =
      Pattern.compile(
          "jakarta.*\\.(\\w+Scoped|Dependent|Singleton|Model|Vetoed|Path)|io\\.quarkus\\.arc\\.(profile|properties)\\..*");

  /** The names of the classes whose annotations work only if they are in {@link #covered}. */
  private final Set<String> mustBeBeans = new TreeSet<>();

  /** The classes of all beans, and their superclasses. */
  private final Set<String> covered = new HashSet<>();

  /** The classes of the beans with annotated methods, and of those among them that have jobs. */
  private final Set<String> beans = new TreeSet<>();

  private final Set<String> jobs = new TreeSet<>();
  private boolean usesQueue;

  @Discovery
  public void addBeans(ScannedClasses classes) {
    AnnotatedMethods.ANNOTATIONS.forEach(it -> classes.add(it.getName()));
    Stream.of(
            QuarkusSettings.class,
            QuarkusDatabase.class,
            ReplicaBeans.class,
            CallerTransactions.class,
            TransactionEnds.class)
        .forEach(it -> classes.add(it.getName()));
    Stream.of(ReplicaLifecycle.class, LeaderMethods.class, JobMethods.class, LockMethods.class)
        .forEach(it -> classes.add(it.getName()));
    INTERCEPTORS.keySet().forEach(classes::add);
    if (QuarkusSettings.isPresent(QUALIFIER) && new QuarkusSettings().isFenced()) {
      classes.add(PACKAGE + "FencedPool");
    }
    if (QuarkusSettings.isPresent("org.eclipse.microprofile.health.HealthCheck")) {
      classes.add(PACKAGE + "ReplicaReadiness");
    }
    if (QuarkusSettings.isPresent("io.micrometer.core.instrument.MeterRegistry")) {
      classes.add(PACKAGE + "ReplicaMeters");
    }
  }

  /**
   * In the source, the bindings would have to be legal on classes, where they cannot work. They are
   * copied from this method, because {@code AnnotationBuilder} finds no implementation in Quarkus.
   */
  @Enhancement(
      types = {
        LeaderInterceptor.class,
        JobInterceptor.class,
        QueuedInterceptor.class,
        LockInterceptor.class
      })
  @LeaderOnly("")
  @ClusterJob(name = "", cron = "")
  @QueuedJob(name = "")
  @ClusterLock(name = "")
  public void bindInterceptors(ClassConfig type) throws NoSuchMethodException {
    Method self = BeanDiscovery.class.getMethod("bindInterceptors", ClassConfig.class);
    type.addAnnotation(self.getAnnotation(INTERCEPTORS.get(type.info().name())));
  }

  /** Gives the fenced data source the qualifiers of the named one that it replaces. */
  @Enhancement(types = FencedPool.class)
  public void qualifyDataSource(ClassConfig type) throws ReflectiveOperationException {
    String name = new QuarkusSettings().dataSource();
    if (QuarkusSettings.isPresent(QUALIFIER) && !name.equals(QuarkusSettings.DEFAULT_DATA_SOURCE)) {
      Class<?> literal =
          Thread.currentThread()
              .getContextClassLoader()
              .loadClass(QUALIFIER + "$DataSourceLiteral");
      for (MethodConfig producer : type.methods()) {
        if (producer.info().hasAnnotation(Produces.class)) {
          producer.addAnnotation(NamedLiteral.of(name));
          producer.addAnnotation(
              (Annotation) literal.getConstructor(String.class).newInstance(name));
        }
      }
    }
  }

  /**
   * Reads the class file, because {@code withAnnotations} and {@code methods()} would make Quarkus
   * warn of every optional class that any library refers to.
   */
  private List<MethodInfo> annotatedMethods(ClassInfo type) throws IOException {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    try (InputStream file = loader.getResourceAsStream(type.name().replace('.', '/') + ".class")) {
      String code =
          file == null ? "" : new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
      usesQueue |=
          code.contains("Ldev/incumbent/jobs/JobQueue;")
              && !type.name().matches("dev\\.incumbent\\.(jobs|quarkus)\\..*");
      return code.contains("Ldev/incumbent/quarkus/")
          ? type.methods().stream().filter(BeanDiscovery::isAnnotated).toList()
          : List.of();
    }
  }

  private static boolean needsBean(ClassInfo type, List<MethodInfo> annotated) {
    return !type.isAbstract()
        && !type.isInterface()
        && annotated.stream().anyMatch(it -> !it.isStatic());
  }

  /** Quarkus calls a static method, even a scheduled one, in any class and without a bean. */
  @Enhancement(types = Object.class, withSubtypes = true)
  public void noteClass(ClassInfo type, Messages messages) throws IOException {
    List<MethodInfo> annotated = annotatedMethods(type);
    annotated.stream()
        .filter(MethodInfo::isStatic)
        .forEach(it -> messages.error(NO_EFFECT.formatted(it.declaringClass().name(), it.name())));
    if (needsBean(type, annotated)
        && type.annotations().stream()
            .noneMatch(it -> BEAN_ANNOTATION.matcher(it.name()).matches())) {
      mustBeBeans.add(type.name());
    }
  }

  /**
   * Quarkus removes a bean that nothing injects, such as one that has only jobs. It keeps one that
   * an invoker looks up, even if that is never used.
   */
  @Registration(types = Object.class)
  public void noteBean(BeanInfo bean, InvokerFactory invokers, Messages messages)
      throws IOException {
    if (bean.isClassBean() && !bean.isInterceptor()) {
      ClassInfo type = bean.declaringClass();
      for (MethodInfo method : type.methods()) {
        if (isAnnotated(method)) {
          beans.add(type.name());
        }
        if (isAnnotated(method) && Modifier.isPrivate(method.modifiers())) {
          messages.error(NO_EFFECT.formatted(type.name(), method.name()));
        } else if ((method.hasAnnotation(ClusterJob.class) || method.hasAnnotation(QueuedJob.class))
            && !method.isStatic()) {
          jobs.add(type.name());
          var _ = invokers.createInvoker(bean, method).withInstanceLookup().build();
        }
      }
      for (ClassInfo it = type; it != null; it = it.superClassDeclaration()) {
        covered.add(it.name());
      }
    } else if (isSecondFence(bean)) {
      // Quarkus would report an error only after the ambiguity, which names no remedy.
      throw new IllegalStateException(
          bean.declaringClass().name()
              + " produces a FencedDataSource, but incumbent-quarkus has its own. Delete that producer, and inject the FencedDataSource instead.");
    } else if (bean.isProducerMethod()
        && bean.producerMethod().returnType() instanceof ClassType produced
        && needsBean(produced.declaration(), annotatedMethods(produced.declaration()))) {
      // Quarkus does not intercept a producer's result.
      mustBeBeans.add(produced.declaration().name());
    }
  }

  private static boolean isSecondFence(BeanInfo bean) {
    return bean.isProducerMethod()
        && !bean.declaringClass().name().startsWith(PACKAGE)
        && bean.producerMethod().returnType() instanceof ClassType produced
        && produced.declaration().name().equals(FencedDataSource.class.getName())
        && bean.qualifiers().stream().anyMatch(it -> it.name().equals(Default.class.getName()));
  }

  private static boolean isAnnotated(MethodInfo method) {
    return Stream.concat(Stream.of(method), method.parameters().stream())
        .anyMatch(it -> AnnotatedMethods.ANNOTATIONS.stream().anyMatch(it::hasAnnotation));
  }

  @Synthesis
  public void publishBeans(SyntheticComponents components) {
    components
        .addBean(AnnotatedMethods.class)
        .type(AnnotatedMethods.class)
        .scope(Singleton.class)
        .withParam("classes", beans.toArray(String[]::new))
        .withParam("jobs", jobs.toArray(String[]::new))
        .withParam("queue", usesQueue)
        .createWith(AnnotatedMethods.Creator.class);
  }

  @Validation
  public void rejectOtherClasses(Messages messages) {
    mustBeBeans.removeAll(covered);
    for (String type : mustBeBeans) {
      messages.error(
          type
              + " has Incumbent's annotations, which have no effect because the class is not a bean. Add @ApplicationScoped, and inject it.");
    }
  }
}

package dev.incumbent.rules;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static dev.incumbent.rules.Classes.haveNo;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.lang.ArchRule;
import dev.incumbent.rules.Layout.Module;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * What ships runs on threads of its own. The JVM's common pool, and the one thread of its futures'
 * time-outs, belong to the application that embeds it, which may block them for as long as it
 * likes.
 */
final class SharedPoolRules {
  private static final Set<Module> SHIPPED =
      EnumSet.of(
          Module.API,
          Module.THREADS,
          Module.CORE,
          Module.CLIENT,
          Module.SHARDS,
          Module.LOCKS,
          Module.CLUSTER,
          Module.COORDINATORS,
          Module.RECIPES,
          Module.PERIODIC,
          Module.MICROMETER,
          Module.HIBERNATE,
          Module.SPRING,
          Module.FENCES,
          Module.JOBS,
          Module.GAMEDAY,
          Module.OUTPUT,
          Module.AGENT,
          Module.MONITOR,
          Module.CLI);

  /** On the common pool, or on the thread of the time-outs, whatever they are given. */
  private static final Set<String> ALWAYS =
      Set.of(
          "commonPool",
          "completeOnTimeout",
          "delayedExecutor",
          "orTimeout",
          "parallel",
          "parallelStream");

  /**
   * They complete their results on the common pool, even if the HTTP client has an executor. The
   * last does so in newer JDKs, such as 25.
   */
  private static final Set<String> HTTP = Set.of("sendAsync", "buildAsync", "fromSubscriber");

  /** It asks whether the application's streams have left the common pool, and submits nothing. */
  private static final String POOL_WATCHER =
      "dev.incumbent.election.internal.lineage.ParallelStreams$RunningWork";

  private SharedPoolRules() {}

  static ArchRule nothingRunsOnSharedThreads(Layout layout) {
    return classes()
        .that(layout.in(SHIPPED))
        .should(
            haveNo(
                "call that runs on threads which others can block",
                type ->
                    type.getCodeUnitAccessesFromSelf().stream()
                        .filter(SharedPoolRules::isShared)
                        .map(JavaCodeUnitAccess::getDescription)));
  }

  /** {@code Daemon} creates every thread. A subclass of Thread still calls its constructor. */
  static ArchRule onlyDaemonCreatesThreads(Layout layout) {
    Set<Module> modules = EnumSet.copyOf(SHIPPED);
    modules.remove(Module.THREADS);
    return classes()
        .that(layout.in(modules))
        .should(
            haveNo(
                "call of new Thread; use a method of Daemon",
                type ->
                    type.getCodeUnitAccessesFromSelf().stream()
                        .filter(it -> it.getTargetOwner().isEquivalentTo(Thread.class))
                        .filter(it -> it.getTarget().getName().equals("<init>"))
                        .filter(_ -> !type.isAssignableTo(Thread.class))
                        .map(JavaCodeUnitAccess::getDescription)));
  }

  private static boolean isShared(JavaCodeUnitAccess<?> access) {
    String owner = access.getTargetOwner().getName();
    String method = access.getTarget().getName();
    if (owner.startsWith("java.net.http.")) {
      return HTTP.contains(method);
    }
    if (method.equals("commonPool") && access.getOriginOwner().getName().equals(POOL_WATCHER)) {
      return false;
    }
    boolean isOfFutures = owner.startsWith("java.util.concurrent.Complet");
    return owner.startsWith("java.util.")
        && (ALWAYS.contains(method)
            || (isOfFutures && method.endsWith("Async") && !takesExecutor(access)));
  }

  private static boolean takesExecutor(JavaCodeUnitAccess<?> access) {
    return access.getTarget().getRawParameterTypes().stream()
        .map(JavaClass::getName)
        .anyMatch(Executor.class.getName()::equals);
  }
}

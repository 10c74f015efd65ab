package dev.incumbent.kit;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestExecutionResult.Status;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs a kit through JUnit, as its users do, with all checks in parallel. */
public final class KitRun implements TestExecutionListener {
  private static final String PARALLEL = "junit.jupiter.execution.parallel.";
  private static final String DEFECT = "defect";

  private final Set<String> passed = new ConcurrentSkipListSet<>();
  private final Set<String> failed = new ConcurrentSkipListSet<>();
  private final Set<String> skipped = new ConcurrentSkipListSet<>();
  private final Set<String> reasons = new ConcurrentSkipListSet<>();

  private KitRun() {}

  /**
   * Runs the given checks of a kit.
   *
   * @param kit a class whose constructor receives the defect from {@link DefectResolver}
   * @param defect the name of the defect's enum constant
   */
  public static KitRun of(Class<?> kit, String defect, Set<String> checks) {
    KitRun run = new KitRun();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(checks.stream().map(check -> selectMethod(kit, check)).toList())
                .configurationParameter(DEFECT, defect)
                .configurationParameter(PARALLEL + "enabled", "true")
                .configurationParameter(PARALLEL + "mode.default", "concurrent")
                .configurationParameter(PARALLEL + "config.strategy", "fixed")
                .configurationParameter(PARALLEL + "config.fixed.parallelism", "64")
                .build(),
            run);
    return run;
  }

  /**
   * Repeats the checks that passed, up to {@code tries} runs in all, because some defects appear
   * only if a fault hits a call in flight.
   */
  KitRun retryUntilDetected(Class<?> kit, String defect, int tries) {
    for (int i = 1; i < tries && !passed.isEmpty(); i++) {
      KitRun again = of(kit, defect, Set.copyOf(passed));
      failed.addAll(again.failed);
      reasons.addAll(again.reasons);
      passed.removeAll(again.failed);
    }
    return this;
  }

  /** Returns the names of a kit's checks. */
  public static Set<String> checks(Class<?> kit) {
    return Arrays.stream(kit.getMethods())
        .filter(method -> method.isAnnotationPresent(Test.class))
        .map(Method::getName)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  public Set<String> passed() {
    return passed;
  }

  public Set<String> failed() {
    return failed;
  }

  public Set<String> skipped() {
    return skipped;
  }

  /** Returns the exception of each check that did not pass. */
  public Set<String> reasons() {
    return reasons;
  }

  @Override
  public void executionFinished(TestIdentifier identifier, TestExecutionResult result) {
    identifier
        .getSource()
        .filter(MethodSource.class::isInstance)
        .map(MethodSource.class::cast)
        .ifPresent(source -> of(result.getStatus()).add(source.getMethodName()));
    result
        .getThrowable()
        .ifPresent(thrown -> reasons.add(identifier.getDisplayName() + ": " + thrown));
  }

  private Set<String> of(Status status) {
    return switch (status) {
      case SUCCESSFUL -> passed;
      case FAILED -> failed;
      case ABORTED -> skipped;
    };
  }

  /** Reads the defect from the run's configuration, so that several runs can be concurrent. */
  public static final class DefectResolver implements ParameterResolver {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType().isEnum();
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      String name = context.getConfigurationParameter(DEFECT).orElseThrow();
      return Stream.of(parameter.getParameter().getType().getEnumConstants())
          .filter(defect -> ((Enum<?>) defect).name().equals(name))
          .findFirst()
          .orElseThrow();
    }
  }
}

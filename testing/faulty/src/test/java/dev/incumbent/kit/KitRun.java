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

/** One run of a kit by JUnit, as its users run it, all checks at once. */
public final class KitRun implements TestExecutionListener {
  private static final String PARALLEL = "junit.jupiter.execution.parallel.";
  private static final String LIE = "lie";

  private final Set<String> passed = new ConcurrentSkipListSet<>();
  private final Set<String> convicted = new ConcurrentSkipListSet<>();
  private final Set<String> skipped = new ConcurrentSkipListSet<>();
  private final Set<String> reasons = new ConcurrentSkipListSet<>();

  private KitRun() {}

  /**
   * Runs these checks of it.
   *
   * @param kit its constructor takes the lie, by {@link GivesTheLie}
   * @param lie the constant's name
   */
  public static KitRun of(Class<?> kit, String lie, Set<String> checks) {
    KitRun run = new KitRun();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(checks.stream().map(check -> selectMethod(kit, check)).toList())
                .configurationParameter(LIE, lie)
                .configurationParameter(PARALLEL + "enabled", "true")
                .configurationParameter(PARALLEL + "mode.default", "concurrent")
                .configurationParameter(PARALLEL + "config.strategy", "fixed")
                .configurationParameter(PARALLEL + "config.fixed.parallelism", "64")
                .build(),
            run);
    return run;
  }

  /**
   * Runs its checks again, as often as said, until each has convicted the liar once: some lies are
   * told only if a fault meets a call that is under way.
   */
  KitRun untilConvicted(Class<?> kit, String lie, int tries) {
    for (int i = 1; i < tries && !passed.isEmpty(); i++) {
      KitRun again = of(kit, lie, Set.copyOf(passed));
      convicted.addAll(again.convicted);
      reasons.addAll(again.reasons);
      passed.removeAll(again.convicted);
    }
    return this;
  }

  /** The names of a kit's checks. */
  public static Set<String> checks(Class<?> kit) {
    return Arrays.stream(kit.getMethods())
        .filter(method -> method.isAnnotationPresent(Test.class))
        .map(Method::getName)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  public Set<String> passed() {
    return passed;
  }

  public Set<String> convicted() {
    return convicted;
  }

  public Set<String> skipped() {
    return skipped;
  }

  /** Why, for each that did not pass. */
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
      case FAILED -> convicted;
      case ABORTED -> skipped;
    };
  }

  /** Reads the lie from the run's configuration, so that several runs can go on at once. */
  public static final class GivesTheLie implements ParameterResolver {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType().isEnum();
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      String name = context.getConfigurationParameter(LIE).orElseThrow();
      return Stream.of(parameter.getParameter().getType().getEnumConstants())
          .filter(lie -> ((Enum<?>) lie).name().equals(name))
          .findFirst()
          .orElseThrow();
    }
  }
}

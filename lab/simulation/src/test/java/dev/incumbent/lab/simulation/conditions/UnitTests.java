package dev.incumbent.lab.simulation.conditions;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs the short tests of the given classes, and returns the conditions that hold in each one that
 * passes. It runs beside the instrumented classes.
 */
public final class UnitTests implements Function<List<String>, Map<String, BitSet>> {
  static final String PACKAGE = "dev.incumbent.core.";

  /** The names of classes and tests are relative to {@link #PACKAGE}. */
  @Override
  public Map<String, BitSet> apply(List<String> classes) {
    Map<String, BitSet> held = new TreeMap<>();
    TestExecutionListener listener =
        new TestExecutionListener() {
          @Override
          public void executionStarted(TestIdentifier test) {
            Hits.take();
          }

          @Override
          public void executionFinished(TestIdentifier test, TestExecutionResult result) {
            if (result.getStatus() == TestExecutionResult.Status.SUCCESSFUL
                && test.getSource().orElse(null) instanceof MethodSource method) {
              String type = method.getClassName().substring(PACKAGE.length());
              held.computeIfAbsent(type + "#" + method.getMethodName(), _ -> new BitSet())
                  .or(Hits.take());
            }
          }
        };
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(getClass().getClassLoader());
    try {
      var selectors = classes.stream().map(it -> DiscoverySelectors.selectClass(PACKAGE + it));
      LauncherFactory.create()
          .execute(
              LauncherDiscoveryRequestBuilder.request()
                  .selectors(selectors.toList())
                  .filters(TagFilter.excludeTags("long"))
                  .build(),
              listener);
    } finally {
      thread.setContextClassLoader(before);
    }
    return held;
  }
}

package dev.incumbent.test;

import dev.incumbent.Incumbent;
import java.util.Objects;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A JUnit 5 extension that injects a new {@link TestCoordinator} into each test, or an {@link
 * Incumbent} connected to it. Both are closed after the test.
 *
 * <pre>{@code
 * @ExtendWith(IncumbentExtension.class)
 * class ReportJobTest {
 *   @Test
 *   void stopsWhenItIsToldTo(TestCoordinator coordinator, Incumbent incumbent) {
 *     ReportJob job = new ReportJob(incumbent);
 *     Leadership first = coordinator.awaitLeadership("report");
 *     coordinator.revoke("report");
 *     // The replica is elected again only after its work has returned.
 *     assertThat(coordinator.awaitLeadership("report").token()).isGreaterThan(first.token());
 *   }
 * }
 * }</pre>
 */
public final class IncumbentExtension implements ParameterResolver, AfterEachCallback {
  private static final Namespace NAMESPACE = Namespace.create(IncumbentExtension.class);

  /** Gives a test's constructor and its method the same coordinator. */
  @Override
  public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
    return ExtensionContextScope.TEST_METHOD;
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext test) {
    Class<?> type = parameter.getParameter().getType();
    return type == TestCoordinator.class || type == Incumbent.class;
  }

  @Override
  @SuppressWarnings("deprecation") // The replacement is not in JUnit 5, which Spring Boot 3 has.
  public Object resolveParameter(ParameterContext parameter, ExtensionContext test) {
    TestCoordinator coordinator =
        Objects.requireNonNull(
            test.getStore(NAMESPACE)
                .getOrComputeIfAbsent(
                    test.getUniqueId(), _ -> TestCoordinator.start(), TestCoordinator.class));
    return parameter.getParameter().getType() == Incumbent.class
        ? coordinator.connect()
        : coordinator;
  }

  @Override
  public void afterEach(ExtensionContext test) {
    TestCoordinator coordinator =
        test.getStore(NAMESPACE).remove(test.getUniqueId(), TestCoordinator.class);
    if (coordinator != null) {
      coordinator.close();
    }
  }
}

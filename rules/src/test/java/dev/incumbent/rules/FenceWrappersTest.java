package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.internal.ForwardingFence;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A fence that holds another one forwards every method of {@link Fence} that it does not replace.
 */
class FenceWrappersTest {
  @Test
  void everyWrapperIsAForwardingFence() {
    assertThat(offenders(Classes.PROJECT)).isEmpty();
  }

  @Test
  void detectsTheSeededViolation() {
    assertThat(offenders(Classes.seeded(new Layout("seeded.wrappers"))))
        .containsExactly("InheritsDefaults");
  }

  @Test
  void aForwardingFenceForwardsEveryMethod() throws Exception {
    Map<Class<?>, Object> results =
        Map.of(String.class, "name", boolean.class, true, Optional.class, Optional.of("problem"));
    List<Method> calls = new ArrayList<>();
    InvocationHandler recorder =
        (_, method, _) -> {
          calls.add(method);
          return results.get(method.getReturnType());
        };
    Class<?>[] types = {Fence.class};
    Fence wrapped = (Fence) Proxy.newProxyInstance(Fence.class.getClassLoader(), types, recorder);
    ForwardingFence wrapper = () -> wrapped;

    Method[] methods = Fence.class.getMethods();
    for (Method method : methods) {
      assertThat(method.invoke(wrapper, new Object[method.getParameterCount()]))
          .isEqualTo(results.get(method.getReturnType()));
    }
    assertThat(calls).containsExactly(methods);
  }

  private static Stream<String> offenders(JavaClasses classes) {
    return classes.stream()
        .filter(it -> it.isAssignableTo(Fence.class) && !it.isAssignableTo(ForwardingFence.class))
        .filter(FenceWrappersTest::holdsAFence)
        .map(JavaClass::getSimpleName);
  }

  private static boolean holdsAFence(JavaClass type) {
    return type.getAllFields().stream()
        .flatMap(it -> it.getAllInvolvedRawTypes().stream())
        .anyMatch(it -> it.isAssignableTo(Fence.class));
  }
}

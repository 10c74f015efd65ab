package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.internal.CoordinatorWiring;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class LockSweepPropertyTest {
  @ParameterizedTest
  @CsvSource({"unrelated=1, true", "incumbent.locks.sweep=false, false"})
  void anUncalledMethodStartsTheSweepUnlessItIsOff(String property, boolean sweeps) {
    String uri = "mem:" + UUID.randomUUID();
    Set<String> called = ConcurrentHashMap.newKeySet();
    try (Incumbent real = Incumbent.connect(uri)) {
      InvocationHandler recorder =
          (proxy, method, arguments) -> {
            called.add(method.getName());
            return method.getName().equals("unwrap")
                ? Optional.of(proxy)
                : method.invoke(real.coordinator(), arguments);
          };
      Object recorded =
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {Coordinator.class, CoordinatorWiring.class},
              recorder);
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(IncumbentAutoConfiguration.class))
          .withPropertyValues("incumbent.coordinator=" + uri, "incumbent.fenced=false", property)
          .withBean(Incumbent.class, () -> Incumbent.with((Coordinator) recorded))
          .withBean(Orders.class)
          .run(context -> assertThat(context).hasNotFailed());
    }
    assertThat(called.contains("sweepLocks")).isEqualTo(sweeps);
  }

  static class Orders {
    @ClusterLock(name = "orders", key = "#p0")
    public void pay(long id) {}
  }
}

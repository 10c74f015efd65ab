package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.spring.internal.jobs.ClusterJobProxies;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.event.EventListener;

/** The proxy that warns of direct calls must not change what an application does. */
@Tag("spring")
@Tag("ci")
class ClusterJobProxiesTest {
  private final ClusterJobProxies proxies = new ClusterJobProxies();
  private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();

  ClusterJobProxiesTest() {
    beans.addBeanPostProcessor(proxies);
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        Final.class,
        OpenField.class,
        Listener.class,
        Task.class,
        Subclass.class,
        Exclusive.class
      })
  void keepsTheClassOfABeanThatAProxyCouldBreak(Class<?> type) {
    assertThat(beans.createBean(type)).isExactlyInstanceOf(type);
  }

  @Test
  void keepsABeanThatWasInjectedThroughACircularReference() {
    Object bean = proxies.getEarlyBeanReference(new Failing(), "early");

    assertThat(beans.initializeBean(bean, "early")).isSameAs(bean);
    assertThat(beans.initializeBean(bean, "other")).matches(AopUtils::isAopProxy);
  }

  @Test
  @SuppressWarnings("NullAway") // Job factories for Quartz do this, and Spring accepts it.
  void acceptsAnObjectWithoutABeanName() {
    assertThat(beans.initializeBean("object", null)).isEqualTo("object");
  }

  @Test
  void anotherMethodKeepsItsUndeclaredException() {
    assertThatThrownBy(beans.createBean(Service.class)::read).isInstanceOf(IOException.class);
  }

  @Test
  void aRunKeepsItsUndeclaredException() {
    String url = Replica.memory("proxies" + UUID.randomUUID());
    try (Replica replica = Replica.start(List.of(Failing.class), "a", url)) {
      assertThatThrownBy(() -> JobTester.run(replica.bean(Jobs.class), "job", Instant.EPOCH))
          .hasCauseInstanceOf(IOException.class);
    }
  }

  /** What Lombok's {@code SneakyThrows} does. */
  @SuppressWarnings("unchecked")
  private static <T extends Exception> void throwUndeclared() throws T {
    throw (T) new IOException("disk full");
  }

  static class Failing {
    @ClusterJob(name = "job", cron = "-", maxAttempts = 1)
    public void run() {
      throwUndeclared();
    }
  }

  static class Subclass extends Failing {}

  static class Service {
    @ClusterJob(name = "job", cron = "-")
    public void run() {}

    public void read() {
      throwUndeclared();
    }
  }

  static class Exclusive {
    @ClusterJob(name = "job", cron = "-")
    public synchronized void run() {}
  }

  static class Task implements Runnable {
    @Override
    @ClusterJob(name = "job", cron = "-")
    public void run() {}
  }

  static final class Final {
    @ClusterJob(name = "job", cron = "-")
    public void run() {}
  }

  static class OpenField {
    int sent;

    @ClusterJob(name = "job", cron = "-")
    public void run() {}
  }

  static class Listener {
    @ClusterJob(name = "job", cron = "-")
    public void run() {}

    @EventListener(String.class)
    @SuppressWarnings("UnusedMethod") // Spring would call it.
    private void ready() {}
  }
}
